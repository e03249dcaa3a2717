# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A MongoDB replica set elects its primary itself. What a majority has survives every failover; what only the old
# primary has (w: 1) is rolled back when it rejoins, and kept aside in a file. (MongoDB manual, "Rollbacks During
# Replica Set Failover", "Write Concern".)

title: "A MongoDB rollback: w: 1 is lost"
about: A partition cuts off the primary of a three-member replica set. One acknowledged write is rolled back, while another survives.
system: mongodb

cluster:
  replicas: [ams, lon, par]
  replication:
    primary:
      acks: 0                # w: 1, which clients must ask for: majority has been the default since 5.0
      reads_from: any        # readPreference: nearest, to look into each member
      timeout: 3s
      priorities: {par: 0}

network:
  latency: 40ms

clients:
  - {name: alice, at: ams}
  - {name: bob, at: lon}

data: {order: open, coupon: unused, refund: none}
seed: 7
keys: [order, coupon, refund]
saved: {version: "0.2.0", at_end: {reads: 0, stale_reads: 0, writes: 1, lost_writes: 0, refused: 2, timed_out: 0, converged: true}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 11537996ns, step: 0, set: {latency_percent: 150}}
  - {at: 71800405ns, step: 1, write: {by: alice, at: ams, key: order, value: paid}}
  - {at: 71800405ns, step: 2, crash: ams}
  - {at: 412048275ns, step: 9, write: {by: alice, at: lon, key: order, value: shipped}}
  - {at: 723166923ns, step: 13, write: {by: alice, at: lon, key: order, value: shipped}}
  - {at: 1.043362581s, step: 18, note: the session was saved here}

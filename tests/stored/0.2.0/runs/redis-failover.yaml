# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Three Redis servers, each with a Sentinel beside it. The primary is isolated with one of its clients. It goes on
# saying OK; so does the replica that two Sentinels promote. When the partition heals, the old primary is told to follow
# the new one: it throws its own writes away, acknowledged or not. (redis.io, "Example 2: basic setup with three
# boxes": what the isolated primary accepted is lost for ever.)

title: A Redis failover loses acknowledged writes
about: Redis Sentinel replaces an isolated primary, which causes a split brain. The old primary then rejoins and discards its writes.
retells:
  - source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
    place: chapter 5
    example: a failover discards the old leader's writes
    differs: The book names no system for this.
system: redis

cluster:
  replicas: [redis1, redis2, redis3]
  replication:
    primary:
      priorities: {redis2: 50}
      failover: {after: 3s}     # a Sentinel beside each; down-after-milliseconds is 30 s by default

network:
  latency: 50ms

clients:
  - {name: alice, at: redis1}
  - {name: bob, at: redis2}

data: {ticket: free, visits: 0}
seed: 5
keys: [ticket, visits]
saved: {version: "0.2.0", at_end: {reads: 0, stale_reads: 0, writes: 0, lost_writes: 0, refused: 3, timed_out: 0, converged: true}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 231061037ns, step: 3, add_replica: redis4}
  - {at: 249653148ns, step: 4, crash: redis1}
  - {at: 289942062ns, step: 6, write: {by: alice, at: redis1, key: ticket, value: alice}}
  - {at: 2.533062561s, step: 51, read: {by: bob, at: redis1, key: visits}}
  - {at: 4.439117586s, step: 85, read: {by: bob, at: redis1, key: ticket}}
  - {at: 4.689308436s, step: 101, set: {latency_percent: 150}}
  - {at: 5.838642946s, step: 123, note: the session was saved here}

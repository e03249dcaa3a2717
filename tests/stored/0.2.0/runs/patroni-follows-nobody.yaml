# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Patroni with its default times, behind HAProxy with the checks of Patroni's own template. The primary loses etcd, and
# nothing else. Its Patroni stops it, and starts it again as a standby. Only etcd could tell it whom to follow, so it
# follows nobody. The check `/replica` says 200 for every standby that runs, so the balancer sends it readers.

title: "Patroni: a healthy replica follows nobody"
about: After a failover under Patroni, the old PostgreSQL primary passes every health check while its lag keeps growing.
system: postgres

cluster:
  replicas: [db1, db2, db3]
  replication:
    postgres:
      failover: patroni
      patroni: {use_pg_rewind: true}

network:
  latency: 1ms

clients:
  - {name: shop, at: db2, route: round_robin}   # both through the balancer
  - {name: bob, at: db1, route: round_robin}

data: {price: 100}
seed: 1
keys: [price]
saved: {version: "0.2.0", at_end: {reads: 0, stale_reads: 0, writes: 1, lost_writes: 0, refused: 2, timed_out: 0, converged: true}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 162971277ns, step: 0, write: {by: shop, at: db1, key: price, value: 101}}
  - {at: 164339306ns, step: 7, stop: db1}
  - {at: 164339306ns, step: 8, write: {by: shop, at: db1, key: price, value: 102}}
  - {at: 164655292ns, step: 10, write: {by: shop, at: db1, key: price, value: 102}}
  - {at: 164655292ns, step: 11, restart: db1}
  - {at: 164813285ns, step: 12, note: the session was saved here}

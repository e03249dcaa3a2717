# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Patroni with its default times, behind HAProxy with the checks of Patroni's own template. The primary loses etcd, and
# nothing else. Its Patroni stops it, and starts it again as a standby. Only etcd could tell it whom to follow, so it
# follows nobody. The check `/replica` says 200 for every standby that runs, so the balancer sends it readers.

title: "Patroni: a healthy replica follows nobody"
about: After a failover under Patroni, the old PostgreSQL primary passes every health check while its lag keeps growing.
seed: 1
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

script:
  - say: db1 is the primary because its Patroni holds the leader lock in etcd. Next, db1 will lose its connection to etcd, but no other connection.
    claim: {primary: db1}
  - admin: {at: db1, do: cut_etcd}
  - until: {not: {primary: db1}}
  - say: Patroni cannot renew the lock, so it stops the primary. Nobody can write now.
    claim: {not: {any: [{primary: db1}, {primary: db2}, {primary: db3}]}}
  - until: {any: [{primary: db2}, {primary: db3}]}
  - pause: 12s
  - write: {by: shop, key: price, value: 80}
  - pause: 1s
  - say: The lock expired, and a standby took over. The shop lowers the price to 80. db1 is running again, now as a standby.
    claim: {all: [{write: last, outcome: ok}, {replica: db2, key: price, holds: 80}, {replica: db3, key: price, holds: 80}]}
  - predict: All health checks pass. In five seconds, the load balancer will send Bob to db1. What will he read?
    choices: {a: 80, b: 100, c: an error}
  - pause: 5s
  - read: {by: bob, key: price}
    answer: b
  - say: He reads 100. Without etcd, db1 does not know the new primary, so it follows nobody. The /replica check tests only that db1 is running.
    claim: {all: [{read: last, returns: 100}, {replica: db1, key: price, holds: 100}]}
  - admin: {at: db1, do: heal_etcd}
  - until: converged
  - say: db1 reaches etcd again, finds out which server is the primary, and catches up.
    claim: {replica: db1, key: price, holds: 80}

expect:
  - converged
  - lost_writes: 0
  - stale_reads: 1

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `Seconds_Behind_Master` says how far a replica is behind what it has received. After a failover db3 still follows the
# old primary, which runs and gets no writes. Its heartbeats keep the connection alive, so no timeout ever comes. The
# figure stays 0, and a balancer that trusts it goes on sending readers there. A row with the time, written at the real
# primary every second, would show the true lag.

title: MariaDB reports zero lag, and is hours behind
about: After a failover, one MariaDB (or MySQL) replica still follows the old primary. It reports no lag, but receives no new writes.
seed: 1
system: mariadb

cluster:
  replicas: [db1, db2, db3]
  replication:
    mariadb: {max_lag: 1s}   # the balancer skips a replica whose Seconds_Behind_Master is above 1, or NULL

network:
  latency: 1ms

clients:
  - {name: shop, at: db2, route: round_robin}   # both through the balancer
  - {name: bob, at: db3, route: round_robin}

data: {price: 100}

script:
  - promote: db2
  - until: {primary: db2}
  - write: {by: shop, key: price, value: 80}
  - pause: 1s
  - say: The administrator promotes db2, and the shop lowers the price there. db3 still follows db1, which gets no more writes.
    claim: {all: [{primary: db1}, {replica: db2, key: price, holds: 80}, {replica: db3, key: price, holds: 100}]}
  - predict: The load balancer skips replicas that report more than 1 s of lag. What will Bob read three hours later?
    choices: {a: 80, b: 100, c: an error}
  - pause: 3h
  - read: {by: bob, key: price}
    answer: b
  - say: "He reads 100 from db3. It has applied everything that db1 sent, so it reports Seconds_Behind_Master: 0, and the load balancer trusts that."
    claim: {all: [{read: last, returns: 100}, {replica: db3, key: price, holds: 100}, {elapsed: 3h}]}
  - admin: {at: db3, do: follow, primary: db2}
  - until: {replica: db3, key: price, holds: 80}
  - pause: 1s   # while db3 applies the old write, it reports that write's age
  - read: {by: bob, key: price}
  - say: The administrator tells db3 to follow db2, and Bob reads 80.
    claim: {read: last, returns: 80}

expect:
  - {replica: db3, key: price, holds: 80}
  - stale_reads: 1

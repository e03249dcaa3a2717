# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Semi-synchronous replication: a commit waits until one replica has received it, for 10 s at most. With MariaDB's
# default wait point, AFTER_COMMIT, other clients see the row during that wait. If the primary crashes then, the promoted
# replica lacks a row that they have seen. With `semi_sync: after_sync` nobody sees it.

title: MariaDB loses an order that everybody saw
about: Semi-synchronous MariaDB (or MySQL) with AFTER_COMMIT shows a commit that no replica has, and then the primary crashes.
seed: 1
system: mariadb

cluster:
  replicas: [db1, db2, db3]
  replication:
    mariadb: {semi_sync: after_commit, timeout: 20s}

network:
  latency: 1ms

clients:
  - {name: alice, at: db1}
  - {name: packer, at: db1}
  - {name: billing, at: db1}

data: {order: none}

script:
  - say: "The primary, db1, is semi-synchronous: it says OK only when a replica has received the write, or after 10 s."
    claim: {primary: db1}
  - partition: [[db1], [db2, db3]]
  - write: {by: alice, key: order, value: tea}
  - pause: 1s
  - predict: A partition cuts both replicas off. Alice orders tea, and her commit waits. What will the packer read at db1?
    choices: {a: none, b: tea, c: a timeout}
  - read: {by: packer, key: order}
    answer: b
  - read: {by: billing, key: order}
  - say: The packer reads tea, and so does billing. With AFTER_COMMIT, the primary makes the row visible before it waits for a replica.
    claim: {all: [{read: last, returns: tea}, {replica: db2, key: order, holds: none}, {replica: db3, key: order, holds: none}]}
  - pause: 1s
  - crash: db1
  - promote: db2
  - until: {primary: db2}
  - admin: {at: db3, do: follow, primary: db2}
  - pause: 1s
  - say: db1 crashes, so Alice never gets her OK. The administrator promotes db2 and tells db3 to follow it.
    claim: {all: [{primary: db2}, {not: {primary: db1}}, {write: last, outcome: error}]}
  - read: {by: packer, at: db2, key: order}
  - say: The order that two clients saw is gone, although it was never acknowledged. With AFTER_SYNC, nobody would have seen it.
    claim: {all: [{read: last, returns: none}, {violated: monotonic_reads, by: packer}, {lost_writes: 0}]}

expect:
  - {primary: db2}
  - {replica: db3, key: order, holds: none}
  - lost_writes: 0

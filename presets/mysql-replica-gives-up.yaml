# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A replica of MySQL 8.4 or 9.6 tries ten times to reach its source, once a minute. Then it stops trying, but it still
# answers reads. `START REPLICA` repairs it, and `source_retry_count: 0` prevents it.

title: A MySQL replica gives up during an outage
about: A MySQL primary is down for twelve minutes. Its replica stops trying to reconnect after nine, and keeps its old rows.
seed: 1
system: mysql

cluster:
  replicas: [db1, db2]

network:
  latency: 1ms

clients:
  - {name: shop, at: db1}
  - {name: bob, at: db2}

data: {price: 100}

script:
  - crash: db1
  - pause: 12m
  - restart: db1
  - pause: 5s
  - write: {by: shop, key: price, value: 80}
  - pause: 1s
  - say: The primary, db1, was down for twelve minutes. Now it is running again, and the shop lowers the price to 80.
    claim: {all: [{primary: db1}, {replica: db1, key: price, holds: 80}]}
  - predict: Both servers are running, and the network works. What will Bob read at db2 five minutes later?
    choices: {a: 80, b: 100, c: an error}
  - pause: 5m
  - read: {by: bob, key: price}
    answer: b
  - say: Bob reads 100. db2 gave up after ten attempts to connect, but it still answers reads.
    claim: {read: last, returns: 100}
  - admin: {at: db2, do: resume_receive}
  - until: {replica: db2, key: price, holds: 80}
  - read: {by: bob, key: price}
  - say: The administrator runs START REPLICA on db2, and Bob reads 80.
    claim: {read: last, returns: 80}

expect:
  - {replica: db2, key: price, holds: 80}
  - stale_reads: 1

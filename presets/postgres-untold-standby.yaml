# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A promotion changes one server. Every other standby follows the old primary until somebody tells it otherwise. Once it
# has received anything that the old primary wrote after the promotion, it cannot follow the new one. It goes on
# answering reads, and only its log file tells. `pg_rewind` or a new copy brings it back.

title: "PostgreSQL: the standby that nobody told"
about: After a manual PostgreSQL failover, one replica stays with the old primary, and later cannot follow the new one.
seed: 1
system: postgres

cluster:
  replicas: [db1, db2, db3]
  replication:
    postgres: {wal_keep_size: 512MiB}   # pg_rewind needs the log back to the last common checkpoint

network:
  latency: 1ms

clients:
  - {name: shop, at: db2}
  - {name: cron, at: db1}
  - {name: bob, at: db3}

data: {price: 100, report: none}

script:
  - promote: db2
  - until: {primary: db2}
  - say: The administrator promotes db2 and points the shop at it. Nobody stops db1, and nobody reconfigures db3.
    claim: {all: [{primary: db1}, {primary: db2}]}
  - write: {by: shop, key: price, value: 80}
  - write: {by: cron, key: report, value: done}
  - pause: 1s
  - read: {by: bob, key: price}
  - say: The shop lowers the price at db2, while a forgotten job writes to db1. db3 receives only the job's write.
    claim: {all: [{read: last, returns: 100}, {replica: db2, key: price, holds: 80}, {replica: db3, key: report, holds: done}]}
  - predict: The administrator will stop db1 and tell db3 to follow db2. Which price will Bob read at db3 10 s later?
    choices: {a: 80, b: 100, c: an error}
  - stop: db1
  - admin: {at: db3, do: follow, primary: db2}
  - pause: 10s
  - read: {by: bob, key: price}
    answer: b
  - say: He still reads 100. db3 has a write that db2 lacks, so it cannot follow db2. It retries every 5 s, and its readers get no error.
    claim: {all: [{read: last, returns: 100}, {replica: db3, key: price, holds: 100}, {replica: db3, key: report, holds: done}, {refused: 0}]}
  - admin: {at: db3, do: rewind, primary: db2}
  - until: {replica: db3, key: price, holds: 80}
  - pause: 2s
  - read: {by: bob, key: price}
  - say: pg_rewind drops the job's write from db3. Now db3 follows db2, and Bob reads 80.
    claim: {all: [{read: last, returns: 80}, {replica: db3, key: price, holds: 80}, {replica: db3, key: report, holds: none}]}

expect:
  - {primary: db2}
  - {replica: db3, key: price, holds: 80}

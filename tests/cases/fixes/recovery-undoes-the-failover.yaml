# A way to recover says what it undoes.
# why:
# says: The failover to db2 is undone
title: The old primary returns
system: postgres
network: {latency: 1ms}
cluster: {replicas: [db1, db2]}
data: {x: old}
script:
  - {crash: db1, after: 1s}
  - {promote: db2, after: 5s}
  - {restart: db1, after: 10s}
  - {write: {at: db1, key: x, value: new}, after: 10s}
expect: [{replica: db2, key: x, holds: old}]

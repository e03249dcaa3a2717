title: A write that comes back from a binary log is not lost
system: mariadb
cluster: {replicas: [db1, db2]}
network: {latency: 1ms}
clients: [ann, ben]
data: {x: 0}
script:
  - {write: {by: ann, at: db2, key: x, value: 1}, after: 1s}
  - {write: {by: ben, at: db1, key: x, value: 2}, after: 1s}
  - {promote: db2, after: 2s}
  - {admin: {at: db1, do: follow, primary: db2}, after: 1s}
  - {read: {by: ben, at: db1, key: x}, after: 5s}
expect: [{lost_writes: 0}]

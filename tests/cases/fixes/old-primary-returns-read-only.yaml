# A replica of MySQL takes writes unless it is read-only, so following the new primary is not enough.
# says: Making db1 a standby before it returns
# says: mysql.read_only=true
title: An old primary is made both a replica and read-only
system: mysql
cluster: {replicas: [db1, db2]}
network: {latency: 1ms}
clients: [{name: app, at: db1}, {name: web, at: db2}]
data: {order: none}
script:
  - crash: db1
  - pause: 5s
  - promote: db2
  - pause: 30s
  - restart: db1
  - pause: 10s
  - write: {by: app, key: order, value: paid}
  - pause: 5s
  - read: {by: web, key: order}
expect: [{lost_writes: 0}]

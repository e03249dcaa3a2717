title: A restarted PostgreSQL standby applies the writes that it has received
cluster:
  replicas: [db1, db2, db3]
  replication: {postgres: {synchronous_standby_names: db2, apply: 5s}}
network: {latency: 1ms}
data: {x: 0}
script:
  - write: {key: x, value: 1}
  - {destroy: db1, after: 1s}
  - stop: db2
  - stop: db3
  - restart: db2
  - pause: 9s
expect: [{lost_writes: 0}, {replica: db2, key: x, holds: 1}]

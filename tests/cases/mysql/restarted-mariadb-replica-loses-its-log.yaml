# This was observed on MariaDB 10.11.19, both after a clean stop and after a kill.
title: A restarted MariaDB replica loses the writes that it has only received
cluster:
  replicas: [db1, db2, db3]
  replication: {mariadb: {semi_sync: after_sync, apply: 5s}}
network: {latency: 1ms}
data: {x: 0}
script:
  - write: {key: x, value: 1}
  - {destroy: db1, after: 1s}
  - stop: db2
  - stop: db3
  - restart: db2
  - pause: 9s
expect: [{lost_writes: 1}, {replica: db2, key: x, holds: 0}]

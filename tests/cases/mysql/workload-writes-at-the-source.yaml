title: A workload never writes at a MariaDB replica
cluster: {replicas: [db1, db2, db3], replication: {mariadb: {}}}
network: {latency: 1ms}
data: {x: 0}
workload: {rate: 10/s, reads: 0%, stop: 1s}
script:
  - pause: 2s
expect: [converged, {lost_writes: 0}, {refused: 0}, {replica: db1, key: x, lacks: 0}]

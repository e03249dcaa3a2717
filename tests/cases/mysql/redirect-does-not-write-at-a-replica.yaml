title: A session's write is refused instead of being redirected to a MariaDB replica
cluster: {replicas: [db1, db2, db3], replication: {mariadb: {}}}
network: {latency: 1ms}
clients: [{name: web, route: random, guarantees: [monotonic_writes], when_unable: redirect}]
data: {x: 0}
script:
  - isolate: db3
  - write: {key: x, value: 1}
  - promote: db3
  - {write: {key: x, value: 2}, after: 1s}
expect: [{refused: 1}, {write: last, outcome: error}, {replica: db2, key: x, holds: 1}]

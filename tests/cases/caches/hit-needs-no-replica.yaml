title: A hit needs no replica
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, ttl: off}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - read: {key: price}
  - pause: 20ms
  - crash: db1
  - crash: db2
  - read: {key: price}
expect: [{read: last, outcome: ok}, {read: last, returns: 10}]

title: A replica with a retry count of 0 never gives up
system: mysql
cluster:
  replicas: [a, b]
  replication: {mysql: {source_retry_count: 0}}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: old}
script:
  - crash: a
  - pause: 1h
  - restart: a
  - pause: 2m
  - write: {by: ann, key: x, value: new}
  - pause: 1s
expect:
  - {replica: b, key: x, holds: new}

# says: 2013
# says: 2003
title: MySQL's client reports a crash, and then a server that is down
system: mysql
cluster:
  replicas: [a, b]
  replication: {mysql: {semi_sync: after_sync}}
network: {latency: 1ms}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - isolate: b
  - write: {by: ann, key: x, value: new}
  - pause: 1s
  - crash: a
  - write: {by: ann, key: x, value: newer}
expect: [{replica: b, key: x, holds: old}]

title: A cut from a replica to a client lets a write happen without an answer
system: redis
cluster: {replicas: 1}
clients: [{name: ann, timeout: 1s}]
data: {x: old}
script:
  - partition: {from: a, to: ann}
  - write: {key: x, value: new}
  - until: {timed_out: 1}
expect: [{replica: a, key: x, holds: new}]

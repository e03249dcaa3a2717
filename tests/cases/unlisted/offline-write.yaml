title: A write at a replica that cannot reach its primary times out
cluster:
  replicas: [a, b]
  replication:
    primary: {}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - isolate: b
  - write: {by: ben, key: x, value: new}
  - pause: 1min
  - heal: all
expect: [{timed_out: 1}, {replica: a, key: x, holds: old}]

title: As in a shard of Redis Cluster, a failover loses what the replica has not received
cluster:
  replicas: [a, b]
  replication:
    primary: {}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - isolate: b
  - write: {by: ann, key: x, value: new}
  - pause: 1s
  - crash: a
  - promote: b
  - heal: all
  - restart: a
  - until: converged
expect: [{replica: a, key: x, holds: old}, {lost_writes: 1}]

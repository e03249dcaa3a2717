title: As in SeaweedFS, a replica that was down catches up
cluster:
  replicas: [a, b]
  replication:
    leaderless: {retransmit: 1s}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - crash: b
  - write: {by: ann, key: x, value: new}
  - pause: 5s
  - restart: b
  - until: converged
expect: [{replica: b, key: x, holds: new}]

title: As in LanceDB, one handle does not see the other's write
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
  - read: {by: ben, key: x}
expect: [{read: last, returns: old}, {stale_reads: 1}]

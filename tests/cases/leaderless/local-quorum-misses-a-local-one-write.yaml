title: A read at LOCAL_QUORUM can miss a write at LOCAL_ONE in its own zone
cluster:
  replicas: [{name: a, zone: eu}, {name: b, zone: eu}, {name: c, zone: eu}, {name: d, zone: us}]
  replication: {leaderless: {n: {eu: 3, us: 1}, write: local_one, read: local_quorum}}
network: {latency: 10ms}
data: {x: old}
script:
  - isolate: a
  - write: {at: a, key: x, value: new}
  - {read: {at: b, key: x}, after: 100ms}
expect: [{read: last, returns: old}, {stale_reads: 1}]

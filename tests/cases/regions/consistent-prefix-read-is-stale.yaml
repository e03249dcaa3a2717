title: A read at consistent prefix can miss a write that another region has acknowledged
cluster:
  replicas: [{name: u1, zone: us}, {name: e1, zone: eu}]
  replication: {multi_region: {between: one_log, level: consistent_prefix}}
network: {latency: 80ms}
clients: [{name: ann, at: u1}, {name: bob, at: e1}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {read: {by: bob, key: x}, after: 10ms}
expect: [{read: last, returns: old}, {stale_reads: 1}]

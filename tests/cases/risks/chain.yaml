# not found: stale-read
title: No partition or crash makes a read of a chain stale
cluster:
  replicas: [a, b, c]
  replication: chain
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

# can happen: stale-read
title: With N = 3, W = 1 and R = 2, a read after the write can be stale
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 1, read: 2}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

# cannot happen: stale-read
title: With N = 3, W = 3 and R = 1, a read after the write cannot be stale
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 3, read: 1}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

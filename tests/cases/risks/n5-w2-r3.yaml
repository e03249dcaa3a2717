# can happen: stale-read
title: With N = 5, W = 2 and R = 3, a read after the write can be stale
cluster:
  replicas: [a, b, c, d, e]
  replication: {leaderless: {n: 5, write: 2, read: 3}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: e}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

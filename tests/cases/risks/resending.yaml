# can happen: stale-read
title: Resending does not rule out a stale read, because the repeats can be lost too
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 1, read: 1, retransmit: 100ms}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

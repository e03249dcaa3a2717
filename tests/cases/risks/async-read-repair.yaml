# can happen: not-linearizable
title: Read repair in the background does not make quorums linearizable
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 2, read: 2, read_repair: async}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}, {name: cleo, at: a}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: cleo, key: x}}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

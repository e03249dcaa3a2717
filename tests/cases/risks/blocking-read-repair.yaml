# cannot happen: not-linearizable
title: With blocking read repair, no loss of messages breaks linearizability
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 2, read: 2, read_repair: blocking}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}, {name: cleo, at: a}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: cleo, key: x}}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

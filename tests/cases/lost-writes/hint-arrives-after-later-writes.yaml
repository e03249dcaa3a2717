# says: write lost at 0.31s, 1 of 2
title: A write whose only hint is older than the replica's value is logged as well as counted
cluster:
  replicas: [a, b]
  replication:
    leaderless: {n: 1, write: any, timeout: 1s, anti_entropy: off, hints: {holder: coordinator}}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: a}, {name: cat, at: b}]
script:
  - partition: [[a], [b]]
  - write: {by: ann, key: x, value: 1}
  - {write: {by: cat, key: x, value: 2}, after: 100ms}
  - {heal: all, after: 100ms}
  - {write: {by: ben, key: x, value: 3}, after: 100ms}
  - pause: 30s
expect: [{lost_writes: 2}]

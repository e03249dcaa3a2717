# says: write lost at 1.00s, 1 of 1
title: A write whose only hint is missing from the disk's snapshot is logged as well as counted
cluster:
  replicas: [a, b]
  replication:
    leaderless: {n: 1, write: any, timeout: 200ms, anti_entropy: off, hints: {holder: next}, durability: {snapshot: 10s}}
network: {latency: 10ms}
clients: [{name: ann, at: a}]
script:
  - partition: [[a], [b]]
  - write: {by: ann, key: x, value: 1}
  - {pause: 1s, claim: {lost_writes: 0}}
  - crash: a
  - restart: a
expect: [{lost_writes: 1}]

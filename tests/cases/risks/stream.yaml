# can happen: stale-read
title: A stream has no message to lose, but a partition makes a standby stale
system: postgres
cluster:
  replicas: [a, b, c]
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

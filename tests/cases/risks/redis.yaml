# can happen: lost-write
title: Redis can lose an acknowledged write
system: redis
cluster:
  replicas: [a, b, c]
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - pause: 1s
  - write: {by: ann, key: x, value: new}
  - pause: 90s
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

# can happen: lost-write
title: Redis can lose a write despite WAIT
system: redis
cluster:
  replicas: [a, b, c]
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - pause: 1s
  - write: {by: ann, key: x, value: new, wait: {replicas: 1}}
  - pause: 90s
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

# can happen: stale-read
title: A read of a standby can be stale if any one standby may confirm a commit
system: postgres
cluster:
  replicas: [a, b, c]
  replication: {postgres: {synchronous_standby_names: "ANY 1 (b, c)"}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

# The coordinator c keeps no copy, and sends Ann's write again after the partition. By then, the
# replica holds a later write of the same coordinator, and acknowledges hers without storing it.
# says: write lost at
title: A write that is acknowledged without being stored is logged as well as counted
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 1, retransmit: 1s}}
network: {latency: 10ms}
clients: [{name: ann, at: c}, {name: ben, at: b}]
keys: [x]
script:
  - isolate: c
  - write: {by: ann, key: x, value: first}
  - {heal: all, after: 100ms}
  - {write: {by: ben, key: x, value: second}, after: 100ms}
  - {write: {by: ben, at: c, key: x, value: third}, after: 100ms}
  - pause: 3s
expect: [{lost_writes: 1}]

# The coordinator c keeps no copy, and its clock is an hour slow.
# says: write lost at
title: A delete that no replica stores, because its grace period is over, is logged as well as counted
cluster:
  replicas: [a, b, {name: c, clock: {skew: -1h}}]
  replication: {leaderless: {n: 1, tombstones: {gc_grace: 1min}}}
network: {latency: 10ms}
keys: [x]
script:
  - delete: {at: c, key: x}
expect: [{lost_writes: 1}]

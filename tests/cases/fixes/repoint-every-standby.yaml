# The old primary stays behind, but no client reads there.
# says: Repointing c and d at a failover
title: Every standby that a failover leaves behind is repointed
system: mysql
cluster: {replicas: [a, b, c, d]}
network: {latency: 1ms}
clients: [{name: ann, at: b}, {name: ben, at: c}, {name: cy, at: d}]
data: {x: old}
script:
  - {promote: b, after: 1s}
  - {read: {by: cy, key: x}, after: 1s}
  - {write: {by: ann, key: x, value: new}, after: 1s}
  - {read: {by: ben, key: x}, after: 1min}
expect: [{stale_reads: 1}]

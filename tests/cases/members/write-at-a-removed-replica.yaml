# says: cannot get the write from a replica that has left the cluster
title: A read misses a write because the replica that has it has left the cluster
system: redis
data: {x: 1}
script:
  - remove_replica: c
  - write: {key: x, value: 2, at: c}
  - {read: {key: x, at: a}, after: 1s}
expect: [{stale_reads: 1}]

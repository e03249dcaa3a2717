# why: c
# says: c has left the cluster and no longer exchanges writes with it.
# says: c has left the cluster and receives no more writes.
title: A read at a removed replica is stale because that replica has left the cluster
system: redis
data: {x: 1}
script:
  - remove_replica: c
  - write: {key: x, value: 2, at: a}
  - {read: {key: x, at: c}, after: 1s}
expect: [{stale_reads: 1}]

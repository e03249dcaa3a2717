# says: replica c, which was set to follow replica a
title: A read is stale because its standby still follows the old primary
cluster: {replication: {postgres: {}}}
script:
  - crash: a
  - promote: b
  - {write: {key: x, value: 1, at: b}, after: 5s}
  - {read: {key: x, at: c}, after: 1s}
expect: [{stale_reads: 1}]

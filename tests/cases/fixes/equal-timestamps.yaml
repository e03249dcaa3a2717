# says: 1. Timestamps from one source
# says: with its monotonic generator
title: A write with the timestamp of a delete is lost
system: cassandra
cluster: {replicas: 1, replication: {leaderless: {n: 1}}}
data: {ref: old}
script:
  - {delete: {key: ref}, after: 1s}
  - write: {key: ref, value: new, stamp: 1s}
  - {read: {key: ref}, after: 100ms}
expect: [{lost_writes: 1}]
# says: read-your-writes (1 violation)

# Ben's read may come before all writes, and his delete, which has no answer, after Cid's write.
title: A read of a tombstone is as linearizable as a read of a key that never existed
cluster:
  replicas: [{name: a, zone: us}, {name: b, zone: us}, {name: c, zone: eu}]
  replication: {multi_region: {}}
network: {latency: 200ms}
clients: [{name: ben}, {name: cid}]
script:
  - delete: {by: ben, at: a, key: x}
  - {crash: a, after: 20ms}
  - {read: {by: ben, at: b, key: x}, after: 1s}
  - write: {by: cid, at: c, key: x, value: new}
  - {read: {by: cid, at: b, key: x}, after: 5ms}
expect: [{stale_reads: 1}, {history: linearizable}]

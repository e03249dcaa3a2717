# never says: Simplified:
title: A sloppy quorum during a partition
system: dynamo
cluster: {replicas: 5}
data: {color: old}
script:
  - partition: [[a, c, d], [b, e]]
  - {write: {at: a, key: color, value: new}, after: 1min}
  - {read: {at: b, key: color}, after: 3s}
expect: [{write: last, outcome: ok}, {stale_reads: 1}]

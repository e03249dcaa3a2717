# A client without a home reaches every side, so a fix that depends on this says so.
# says: Clerk would have to reach hq across the partition.
title: A clerk without a home reads at a standby that is cut off
system: postgres
cluster: {replicas: [hq, branch]}
clients: [{name: admin, at: hq}, {name: clerk}]
data: {price: 100}
script:
  - partition: [[hq], [branch]]
  - write: {by: admin, key: price, value: 80}
  - {read: {by: clerk, at: branch, key: price}, after: 5s}
expect: [{stale_reads: 1}]

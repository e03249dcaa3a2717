# The clerk is at the branch, so a read that a fix sends to the primary does not get there.
# says: read now gets a timeout
# never says: would have to reach
title: An office is cut off with its standby
system: postgres
cluster: {replicas: [{name: hq, zone: east}, {name: branch, zone: west}]}
clients: [{name: admin, at: hq}, {name: clerk, at: branch}]
data: {price: 100}
script:
  - partition: [[east], [west]]
  - write: {by: admin, key: price, value: 80}
  - {read: {by: clerk, key: price}, after: 5s}
expect: [{stale_reads: 1}]

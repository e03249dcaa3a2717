# says: became an owner of the key when the replication factor changed
# says: To recover, repair replica a, and then
# says: To recover, repair replica c, and then
title: A read is stale because a larger N has made its node a replica, which needs a repair
cluster: {replication: {leaderless: {n: 1}}}
script:
  - write: {key: x, value: 1}
  - {set: {n: 3}, after: 1s}
  - read: {key: x, at: a}
  - read: {key: x, at: b}
  - read: {key: x, at: c}
expect: [{stale_reads: 2}]

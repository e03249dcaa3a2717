# says: b kept the key when N changed, but those with the write did not
title: A read is stale because a smaller N has dropped the replicas that have the write
data: {x: 0}
script:
  # With N = 1, only b is a replica of x.
  - crash: b
  - write: {key: x, value: 1, at: a, level: quorum}
  - {restart: b, after: 1s}
  - set: {n: 1}
  - read: {key: x, at: b}
expect: [{stale_reads: 1}]

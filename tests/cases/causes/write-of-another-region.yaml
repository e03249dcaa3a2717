# one seed: With some seeds, the read is not stale.
# says: c is in a region that the write has not reached yet.
title: A read is stale because the write of another region has not arrived
cluster: {replication: {multi_region: {regions: {east: [a], west: [b, c]}}}}
script:
  - write: {key: x, value: 1, at: a}
  - read: {key: x, at: c}
expect: [{stale_reads: 1}]

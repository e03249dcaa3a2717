# says: c is cut off
title: A read is stale because gossip cannot reach its replica
cluster: {replication: {leaderless: {replicate: gossip, anti_entropy: {every: 1h}}}}
script:
  - isolate: c
  - write: {key: x, value: 1, at: a}
  - {read: {key: x, at: c}, after: 1s}
expect: [{stale_reads: 1}]

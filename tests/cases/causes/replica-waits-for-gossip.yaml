# says: c is waiting for anti-entropy
title: A read is stale because its replica waits for anti-entropy
cluster: {replication: {leaderless: {replicate: gossip, anti_entropy: {every: 1h}}}}
script:
  - write: {key: x, value: 1, at: a}
  - {read: {key: x, at: c}, after: 1s}
expect: [{stale_reads: 1}]

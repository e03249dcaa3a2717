# not found: stale-read
# never says: cannot happen
title: One draw of the peers of gossip proves nothing about the others
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 1, read: 3, replicate: gossip, anti_entropy: {every: 500ms}}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

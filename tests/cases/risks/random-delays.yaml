# not found: stale-read
# never says: cannot happen
title: One draw of random delays proves nothing about the others
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: 2, read: 2}}
network: {latency: {uniform: {min: 50ms, max: 150ms}}}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

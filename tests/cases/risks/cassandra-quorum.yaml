# cannot happen: stale-read
title: At QUORUM in Cassandra, a read after the write cannot be stale
system: cassandra
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {write: quorum, read: quorum}}
network: {latency: 100ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - {after: 1s, read: {by: ben, key: x}}
expect: [{stale_reads: 0}, {lost_writes: 0}]

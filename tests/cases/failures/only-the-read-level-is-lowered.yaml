# Writes reach every replica already, so reads at ONE still overlap with them.
# why:
# says: 2. Writes at ALL, reads at ONE
title: A failed read at ALL can be lowered alone
system: cassandra
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {n: 3, write: all, read: all}}
network: {latency: 1ms}
clients: [{name: migrate, at: a}]
data: {schema: v1}
script:
  - write: {by: migrate, key: schema, value: two}
  - pause: 10s
  - freeze: c
  - read: {by: migrate, key: schema}
  - {thaw: c, after: 8s}
expect: [{timed_out: 1}]

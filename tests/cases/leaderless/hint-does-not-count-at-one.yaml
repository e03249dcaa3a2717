# The only replica of x is b, which is silent but not yet believed down.
title: A hint does not acknowledge a write at level ONE
system: cassandra
cluster: {replicas: [a, b], replication: {leaderless: {n: 1}}}
script:
  - crash: b
  - write: {key: x, value: 1, level: one}
  - {pause: 2100ms, claim: {timed_out: 1}}

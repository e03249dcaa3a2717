# d will own x once it has joined.
title: With one copy, a frozen joining node makes writes of its future keys time out
system: cassandra
cluster: {replication: {leaderless: {n: 1}}}
network: {latency: 1ms}
data: {x: old}
script:
  - add_replica: {name: d, before: b}
  - freeze: d
  - write: {at: a, key: x, value: new, level: one}
  - {pause: 2100ms, claim: {timed_out: 1}}

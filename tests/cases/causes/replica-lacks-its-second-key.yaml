# why: b
# why: b:first
# says: is STALE for second
# says: b has every acknowledged write of first
# never says: b has every acknowledged write that
title: A question about a replica is about all its keys
system: cassandra
cluster: {replicas: 2, replication: {leaderless: {n: 2, hints: off}}}
network: {latency: 1ms}
script:
  - write: {at: a, key: first, value: 1}
  - {isolate: b, after: 1s}
  - write: {at: a, key: second, value: 2}
  - {heal: all, after: 1s}
  - pause: 1min
expect: [{replica: b, key: first, holds: 1}]

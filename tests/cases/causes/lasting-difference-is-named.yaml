# why:
# says: This run leaves third stale at replica b.
title: A brief anomaly does not hide a difference that lasts
system: cassandra
cluster: {replicas: 2, replication: {leaderless: {n: 2, hints: off}}}
network: {latency: 1ms}
script:
  - write: {at: b, key: first, value: 1}
  - write: {at: a, key: second, value: 2}
  - {isolate: b, after: 1s}
  - write: {at: a, key: third, value: 3}
  - {heal: all, after: 1s}
  - pause: 1min
expect: [{not: converged}]

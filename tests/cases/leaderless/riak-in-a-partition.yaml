# never says: Simplified:
title: Riak's fallbacks take writes once a partition has lasted for a minute, and hand them over later
system: riak
cluster: {replicas: 5, replication: {leaderless: {anti_entropy: off}}}
network: {latency: 5ms}
data: {color: old}
script:
  - partition: [[a, c, d], [b, e]]
  - {read: {at: a, key: color}, after: 10s}
  - {pause: 5s, claim: {timed_out: 1}}
  - {read: {at: a, key: color}, after: 1min}
  - {write: {at: a, key: color, value: new}, after: 1s}
  - {heal: all, after: 5s}
  - pause: 30s
expect: [{write: last, outcome: ok}, {timed_out: 1}, {replica: b, key: color, holds: new}]

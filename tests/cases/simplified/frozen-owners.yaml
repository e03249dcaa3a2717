# says: Simplified: no fallback
title: Riak never notices frozen owners
system: riak
cluster: {replicas: 5}
network: {latency: 5ms}
data: {color: old}
script:
  - freeze: b
  - freeze: e
  - pause: 2min
  - write: {at: a, key: color, value: new}
  - pause: 3s
expect: [{timed_out: 1}]

# says: Simplified: a request failed with no owner
title: Stand-ins alone take no write
system: riak
cluster: {replicas: 5}
network: {latency: 5ms}
data: {color: old}
script:
  - crash: a
  - crash: b
  - crash: e
  - write: {at: c, key: color, value: new}
expect: [{refused: 1}]

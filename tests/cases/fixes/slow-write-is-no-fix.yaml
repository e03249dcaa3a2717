# A change that only makes a write time out, in a run without faults, is not listed.
# never says: Strong consistency (
title: Two distant regions write one item
system: dynamodb-global
cluster: {replicas: [{name: e1, zone: eu}, {name: e2, zone: eu}, {name: e3, zone: eu}, {name: u1, zone: us}, {name: u2, zone: us}, {name: u3, zone: us}]}
network: {latency: 2ms, links: [{between: [eu, us], latency: 500ms}]}
clients: [{name: ann, at: e1}, {name: bob, at: u1}]
data: {k: old}
script:
  - write: {by: ann, key: k, value: address}
  - pause: 49ms
  - write: {by: bob, key: k, value: contacted}
  - pause: 3s
  - read: {by: ann, key: k}
expect: [{lost_writes: 1}]

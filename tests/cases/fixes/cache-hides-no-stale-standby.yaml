# Fencing leaves c without a primary, so Ben would miss his write there once the entry is evicted.
title: A fix is judged by what the replicas answer, even if the cache has the right value
system: mysql
cluster: {replicas: [a, b, c], replication: {mysql: {read_only: true}}}
network: {latency: 200ms}
cache: {fill: lease}
clients: [{name: ann}, {name: ben}]
data: {x: old}
script:
  - isolate: a
  - {promote: b, after: 500ms}
  - {write: {by: ben, at: b, key: x, value: new}, after: 1s}
  - delete: {by: ben, at: a, key: x}
  - {heal: all, after: 200ms}
  - {read: {by: ben, at: a, key: x}, after: 1ms}
  - {write: {by: ann, at: b, key: x, value: newer}, after: 3s}
  - read: {by: ann, at: b, key: x}
  - {read: {by: ann, at: c, key: x}, after: 1ms}
expect: [{read: last, returns: newer}]

# Replica d keeps `old`, because it receives `other` before `new`. Replica c drops it. Both
# acknowledge every write, so no missing acknowledgement starts the repair.
title: Anti-entropy after a fault repairs siblings that were merged in different orders
cluster:
  replicas: [a, b, c, d]
  replication: {leaderless: {n: all, read_repair: off, anti_entropy: after_fault}}
  conflicts: siblings
  versions: {kind: vector}
network: {latency: 500ms, links: [{from: a, to: c, latency: 10ms}, {from: b, to: d, latency: 10ms}]}
clients: [{name: ann, at: a}, {name: ben, at: b}]
script:
  - write: {by: ben, key: x, value: other}
  - write: {by: ann, key: x, value: old}
  - read: {by: ann, key: x}
  - {write: {by: ann, key: x, value: new}, after: 100ms}
  - {pause: 1s, claim: {replica: c, key: x, siblings: [other, new]}}
  - pause: 15s
expect:
  - {replica: a, key: x, siblings: [other, old, new]}
  - {replica: c, key: x, siblings: [other, old, new]}

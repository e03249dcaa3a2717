# Replicas c and d receive the same three writes, and `new` replaces `old`. Replica d receives
# `other` before `new`, so its vector is concurrent with that of `new`, and it keeps `old`.
title: With one vector for all siblings, the result depends on the order of merging
cluster:
  replicas: [a, b, c, d]
  replication: {leaderless: {n: all}}
  conflicts: siblings
  versions: {kind: vector}
network: {latency: 500ms, links: [{from: a, to: c, latency: 10ms}, {from: b, to: d, latency: 10ms}]}
clients: [{name: ann, at: a}, {name: ben, at: b}]
script:
  - write: {by: ben, key: x, value: other}
  - write: {by: ann, key: x, value: old}
  - read: {by: ann, key: x}
  - {write: {by: ann, key: x, value: new}, after: 100ms}
  - pause: 1s
expect:
  - {replica: c, key: x, siblings: [other, new]}
  - {replica: d, key: x, siblings: [other, old, new]}

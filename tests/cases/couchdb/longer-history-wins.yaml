# Ben's edits are older than Ann's, and his values are smaller.
title: The revision with the longer history wins, and the other one stays as a conflict
system: couchdb
cluster: {replicas: [home, shop]}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
data: {list: milk}
script:
  - isolate: shop
  - write: {by: ben, key: list, value: apples}
  - write: {by: ben, key: list, value: beans}
  - {write: {by: ann, key: list, value: tea}, after: 100ms}
  - {heal: all, after: 1s}
  - until: converged
expect: [{replica: home, key: list, holds: beans}, {replica: home, key: list, siblings: 2}]

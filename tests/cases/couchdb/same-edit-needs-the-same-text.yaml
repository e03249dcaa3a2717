title: Two edits are the same revision only if their text is the same
system: couchdb
cluster: {replicas: [home, shop]}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
data: {same: milk, reordered: milk}
script:
  - isolate: shop
  - write: {by: ann, key: same, value: '{"tea":1,"jam":2}'}
  - write: {by: ben, key: same, value: '{"tea":1,"jam":2}'}
  - write: {by: ann, key: same, value: done}
  - write: {by: ann, key: reordered, value: '{"tea":1,"jam":2}'}
  - write: {by: ben, key: reordered, value: '{"jam":2,"tea":1}'}
  - write: {by: ann, key: reordered, value: done}
  - {heal: all, after: 1s}
  - until: converged
expect:
  - {replica: shop, key: same, siblings: [done]}
  - {replica: shop, key: reordered, holds: done}
  - {replica: shop, key: reordered, siblings: 2}

title: The full length of a history decides the winner, even after it was truncated
system: couchdb
cluster: {replicas: [home, shop], versions: {truncate_at: 2}}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
script:
  - isolate: shop
  - write: {by: ann, key: list, value: ann1}
  - write: {by: ann, key: list, value: ann2}
  - write: {by: ann, key: list, value: ann3}
  - write: {by: ann, key: list, value: ann4}
  - write: {by: ben, key: list, value: ben1}
  - write: {by: ben, key: list, value: ben2}
  - write: {by: ben, key: list, value: ben3}
  - {heal: all, after: 1s}
  - until: converged
expect: [{replica: shop, key: list, holds: ann4}, {replica: shop, key: list, siblings: 2}]

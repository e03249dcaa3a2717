title: A deleted revision loses to a live one with a shorter history, and is no conflict
system: couchdb
cluster: {replicas: [home, shop]}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
data: {list: milk}
script:
  - isolate: shop
  - write: {by: ann, key: list, value: tea}
  - delete: {by: ann, key: list}
  - write: {by: ben, key: list, value: jam}
  - {heal: all, after: 1s}
  - until: converged
expect: [{replica: home, key: list, holds: jam}, {replica: home, key: list, siblings: 1}]

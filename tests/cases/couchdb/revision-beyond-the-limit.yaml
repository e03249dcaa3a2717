title: A revision that a truncated history has forgotten becomes a conflict, and survives a delete
system: couchdb
cluster: {replicas: [home, shop], versions: {truncate_at: 2}}
network: {latency: 2ms}
data: {within: milk, beyond: milk, gone: milk}
script:
  - isolate: shop
  - write: {key: within, value: tea}
  - write: {key: beyond, value: tea}
  - write: {key: beyond, value: jam}
  - write: {key: gone, value: tea}
  - delete: {key: gone}
  - {heal: all, after: 1s}
  - until: converged
expect:
  - {replica: shop, key: within, siblings: [tea]}
  - {replica: shop, key: beyond, holds: jam}
  - {replica: shop, key: beyond, siblings: [jam, milk]}
  - {replica: home, key: gone, siblings: [milk]}

title: An entry lives for its TTL from its fill, and a hit does not extend it
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, ttl: 1s}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - read: {key: price}
  - pause: 990ms
  - read: {key: price}
    claim: {cache: price, holds: 10}
  - pause: 20ms
    claim: {cache: price, holds: null}

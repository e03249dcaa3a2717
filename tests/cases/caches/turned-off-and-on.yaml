title: A cache that was off starts empty, and with the default settings
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, on_write: nothing}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - read: {by: ben, key: price}
  - pause: 20ms
    claim: {cache: price, holds: 10}
  - set: {cache: off}
  - read: {by: ben, key: price}
  - set: {cache: {ttl: 1h}}
    claim: {cache: price, holds: null}
  - read: {by: ben, key: price}
  - pause: 20ms
    claim: {cache: price, holds: 10}
  # By default, a writer deletes the key.
  - write: {by: ann, key: price, value: 12}
  - pause: 20ms
    claim: {cache: price, holds: null}

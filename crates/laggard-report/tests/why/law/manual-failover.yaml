title: A manual failover leaves the missed write behind
seed: 740
system: mariadb
cluster:
  replicas: [{name: a}, {name: b}, {name: c}]
  replication: {mariadb: {}}
network: {latency: 2ms}
cache: {ttl: off, pause: 30ms}
clients:
  - {name: ann, on_timeout: {retry_after: 1s, idempotency_key: true}}
keys: [x, y]
data: {y: old-y}
script:
  - write: {by: ann, at: a, key: x, value: ann-1}
  - {remove_replica: b, after: 3s}
  - {read: {by: ann, at: a, key: x}, after: 500ms}
  - {write: {by: ann, at: a, key: y, value: ann-4}, after: 200ms}
  - read: {by: ann, at: a, key: y}
  - {read: {by: ann, at: c, key: y}, after: 1ms}
  - {isolate: a, after: 3s}
  - write: {by: ann, at: a, key: y, value: ann-8}
  - {crash: a, after: 20ms}
  - heal: all
  - promote: c
  - {read: {by: ann, at: c, key: y}, after: 5ms}

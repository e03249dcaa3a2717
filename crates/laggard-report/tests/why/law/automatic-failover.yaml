title: An automatic failover leaves the missed write behind
seed: 783
system: postgres
cluster:
  replicas: [{name: a}, {name: b}, {name: c}, {name: d}, {name: e}]
  replication: {postgres: {wait_for_own_write: false, failover: patroni, patroni: {}}}
network: {latency: 2ms}
clients:
  - {name: ann, on_timeout: {retry_after: 500ms, idempotency_key: false}}
  - {name: ben, on_timeout: {retry_after: 100ms, idempotency_key: false}}
  - {name: cid, on_timeout: {retry_after: 1s, idempotency_key: false}}
keys: [x]
data: {x: old-x}
script:
  - write: {by: cid, at: a, key: x, value: cid-1}
  - {add_replica: f, after: 3s}
  - {read: {by: cid, at: f, key: x}, after: 40s}
  - {isolate: a, after: 200ms}
  - write: {by: ann, at: a, key: x, value: ann-5}
  - {crash: a, after: 5ms}
  - heal: all
  - {read: {by: ann, at: b, key: x}, after: 1ms}

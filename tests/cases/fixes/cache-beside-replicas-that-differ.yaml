# why:
# says: Commits that wait for a standby
# never says: In the end, reads return no value
title: No final value is named while a cache may be filled from a replica that differs
seed: 739
system: postgres
cluster:
  replicas: [{name: a}, {name: b}, {name: c}]
  replication: {postgres: {apply: 500ms}}
network: {latency: 200ms}
cache: {on_write: set, ttl: 30s, pause: 30ms}
clients:
  - {name: ann}
  - {name: ben}
keys: [x]
data: {}
script:
  - isolate: a
  - write: {by: ann, at: a, key: x, value: ann-2}
  - {crash: a, after: 5ms}
  - heal: all
  - promote: b
  - {restart: a, after: 1s}
  - {read: {by: ann, at: b, key: x}, after: 5ms}
expect:
  - {read: last, returns: ann-2}

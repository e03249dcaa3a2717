# one seed: the election must choose replica b
# says: reads return "ben-8"
title: The final value of a fix includes a write that only the next primary commits
seed: 113
system: mongodb
cluster:
  replicas: [{name: a}, {name: b}, {name: c}]
  replication: {primary: {read_concern: majority, acks: 0, reads_from: any}}
network: {latency: {uniform: {min: 5ms, max: 300ms}}}
clients:
  - {name: ann}
  - {name: ben}
  - {name: cid}
keys: [x, y]
data: {x: old-x}
script:
  - isolate: a
  - write: {by: ann, at: a, key: x, value: ann-2}
  - {write: {by: ben, at: b, key: x, value: ben-3}, after: 45s}
  - write: {by: ben, at: a, key: x, value: ben-4}
  - {heal: all, after: 1s}
  - {read: {by: ben, at: a, key: x}, after: 5ms}
  - {isolate: b, after: 200ms}
  - write: {by: ben, at: b, key: x, value: ben-8}
  - {crash: b, after: 20ms}
  - heal: all
  - {read: {by: ben, at: c, key: x}, after: 1ms}
expect: [{lost_writes: {at_least: 1}}]

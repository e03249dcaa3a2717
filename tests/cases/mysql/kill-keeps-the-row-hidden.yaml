# says: 2013
title: KILL ends the session of a waiting commit, but not its wait
system: mysql
cluster:
  replicas: [a, b]
  replication: {mysql: {semi_sync: after_sync, timeout: 60s}}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: old}
script:
  - admin: {at: b, do: pause_receive}
  - pause: 1s
  - write: {by: ann, key: x, value: new}
  - {admin: {at: a, do: terminate}, after: 1s}
  - {read: {by: bob, at: a, key: x}, after: 1s}
  - pause: 15s
expect:
  - {write: last, outcome: error}
  - {read: last, returns: old}
  - {replica: a, key: x, holds: new}

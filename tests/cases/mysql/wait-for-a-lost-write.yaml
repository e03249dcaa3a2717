title: MySQL does not take a lost write for present
system: mysql
cluster:
  replicas: [a, b, c]
  replication: {mariadb: {wait_for_own_write: true}}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: 0}
script:
  - isolate: a
  - write: {by: ann, key: x, value: new}
  - {crash: a, after: 1s}
  - promote: b
  - until: {primary: b}
  - admin: {at: c, do: follow, primary: b}
  - write: {by: bob, key: y, value: 1}
  - {read: {by: ann, at: c, key: x}, after: 2s}
  - pause: 5s
expect:
  - stale_reads: 0
  - {read: last, outcome: error}
  - {replica: c, key: y, holds: 1}

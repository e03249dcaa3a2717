title: The wait for a GTID succeeds at its own server and at a replica
system: mysql
cluster:
  replicas: [a, b]
  replication: {mysql: {wait_for_own_write: true, apply: 1s}}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: old}
script:
  - write: {by: ann, key: x, value: new}
  - read: {by: ann, key: x}
    claim: {read: last, returns: new}
  - read: {by: ann, at: b, key: x}
  - pause: 3s
expect:
  - {read: last, returns: new}

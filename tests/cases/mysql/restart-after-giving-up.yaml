title: A replica makes no eleventh attempt until it restarts
system: mysql
cluster:
  replicas: [a, b]
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: old}
script:
  - crash: a
  - pause: 550s
  - restart: a
  - pause: 2m
  - write: {by: ann, key: x, value: new}
  - pause: 1s
    claim: {replica: b, key: x, holds: old}
  - crash: b
  - restart: b
  - pause: 5s
expect:
  - {replica: b, key: x, holds: new}

title: A replica has ten attempts in each outage
system: mysql
cluster:
  replicas: [a, b]
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: old}
script:
  - crash: a
  - pause: 530s
  - restart: a
  - pause: 2m
  - crash: a
  - pause: 530s
  - restart: a
  - pause: 2m
  - write: {by: ann, key: x, value: new}
  - pause: 1s
expect:
  - {replica: b, key: x, holds: new}

title: A driver that is cut off with the old primary does not find the new one
system: mongodb
cluster: {replicas: [a, b, c]}
network: {latency: 2ms}
clients: [{name: near, at: a}, {name: far, at: b}]
data: {order: open}
script:
  - isolate: a
  - pause: 40s
  - write: {by: far, key: order, value: paid}
  - until: {write: last, by: far, outcome: ok}
  - write: {by: near, key: order, value: cancelled}
  - pause: 40s
expect: [{available: 50%}, {replica: b, key: order, holds: paid}]

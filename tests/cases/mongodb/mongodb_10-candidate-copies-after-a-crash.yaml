title: After the primary crashes, a candidate copies from a member that cannot lead
system: mongodb
cluster: {replication: {primary: {priorities: {b: 0}}}}
network: {latency: 2ms}
data: {order: open}
script:
  - pause: 4s
  - isolate: c
  - write: {key: order, value: paid}
  - until: {write: last, outcome: ok}
  - crash: a
  - heal: all
  - {until: {primary: c}, within: 25s, claim: {replica: c, key: order, holds: paid}}

title: Removing a dead member lowers the majority that a write needs
system: mongodb
cluster: {replicas: 4}
network: {latency: 1ms}
data: {x: old}
script:
  - crash: d
  - remove_replica: d
  - crash: c
  - write: {at: a, key: x, value: new}
  - {pause: 100ms, claim: {write: last, outcome: ok}}

title: A dead member counts towards the majority as long as it is not removed
system: mongodb
cluster: {replicas: 4}
network: {latency: 1ms}
data: {x: old}
script:
  - crash: d
  - crash: c
  - write: {at: a, key: x, value: new}
  - until: {write: last, outcome: error}
expect: [{available: {at_most: 0%}}]

# says: More voting members
# why:
title: Neither half of four members is a majority
system: mongodb
cluster: {replicas: 4}
network: {latency: 1ms}
data: {x: 0}
script:
  - write: {key: x, value: 1}
  - pause: 2s
  - partition: [[a,b],[c,d]]
  - pause: 30s
  - write: {key: x, value: 2}
expect: [{lost_writes: 0}]

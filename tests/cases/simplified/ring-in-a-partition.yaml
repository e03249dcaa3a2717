# says: Simplified: all nodes learned
title: A node joins during a partition
system: riak
cluster: {replicas: 3}
network: {latency: 5ms}
data: {color: old}
script:
  - isolate: c
  - add_replica: d
  - {heal: all, after: 1s}
  - pause: 30s
expect: [{lost_writes: 0}]

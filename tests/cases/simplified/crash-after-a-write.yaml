# says: Simplified: a real server can lose
title: A write survives a crash that follows at once
system: mongodb
cluster: {replicas: 1, replication: {primary: {acks: 0}}}
network: {latency: 5ms}
data: {color: old}
script:
  - write: {at: a, key: color, value: new}
  - {crash: a, after: 10ms}
  - {restart: a, after: 1s}
expect: [{lost_writes: 0}]

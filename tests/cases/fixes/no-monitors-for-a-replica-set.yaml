# never says: a monitor on every machine
# one seed: the latencies decide which problem is the worst
title: A replica set that has lost a member is not advised to add monitors
seed: 842
system: mongodb
cluster:
  replicas: [a, b, c]
  replication: {primary: {timeout: 2s, acks: 0, reads_from: primary}}
network: {latency: {uniform: {min: 5ms, max: 300ms}}}
clients: [{name: ann}]
data: {x: tea}
script:
  - remove_replica: b
  - {isolate: a, after: 1s}
  - write: {by: ann, at: c, key: x, value: jam}
    after: 60s
expect: [{timed_out: 1}]

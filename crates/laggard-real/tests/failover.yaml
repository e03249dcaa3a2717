# The script waits only for conditions and uses long timeouts, so it also passes on a busy machine.
title: A write is lost in a failover
system: redis
cluster:
  replicas: [r1, r2, r3]
  replication: {primary: {priorities: {r2: 50}, failover: {after: 3s}, timeout: 60s}}
network: {latency: 1ms}
clients: [{name: alice, at: r1}, {name: bob, at: r2}]
data: {k: start}
script:
  - write: {by: alice, key: k, value: shared}
  - until: converged
  - partition: [[r1], [r2, r3]]
  - write: {by: alice, key: k, value: alice}
  - until: {primary: r2}
    within: 60s
  - write: {by: bob, key: k, value: bob}
  - write: {by: bob, at: r3, key: k, value: refused}
  - heal: all
  - until: converged
    within: 300s
  - read: {by: alice, key: k}

# The primary waits at most 10 s. Each request is seconds away from that limit.
title: A primary that is stopped gives up on a replica that stays cut off
system: redis
cluster:
  replicas: [r1, r2]
  replication: {primary: {failover: off, timeout: 60s}}
network: {latency: 1ms}
clients:
  - {name: alice, at: r1, timeout: 60s}
  - {name: bob, at: r2, timeout: 60s}
data: {order: open}
script:
  - partition: {between: [r1, r2]}
  - write: {by: alice, key: order, value: paid}
  - until: {replica: r1, key: order, holds: paid}
  - stop: r1
  - {read: {by: alice, key: order}, after: 6s}
  - {read: {by: alice, key: order}, after: 8s}
  - read: {by: bob, key: order}
  - heal: all
  - restart: r1
  - until: converged

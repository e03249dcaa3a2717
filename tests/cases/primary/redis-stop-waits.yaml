# The partition heals within `shutdown-timeout`, so b gets the write before a exits.
title: A Redis primary that stops waits for a replica that is behind
system: redis
cluster: {replicas: [a, b], replication: {primary: {failover: off}}}
network: {latency: 1ms}
data: {order: open}
script:
  - {partition: {between: [a, b]}, after: 2s}
  - write: {key: order, value: paid}
  - {stop: a, after: 100ms}
  - {heal: all, after: 1s}
  - {promote: b, after: 20s}
  - {read: {key: order, at: b}, after: 1s}
expect: [{read: last, returns: paid}]

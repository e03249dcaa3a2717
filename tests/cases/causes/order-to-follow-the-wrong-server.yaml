# says: An operator told new to follow old, which lacked your write of "paid".
title: The order to follow a server without the write is the answer
system: redis
cluster: {replicas: [old, new], replication: {primary: {failover: off}}}
network: {latency: 1ms}
data: {order: open}
script:
  - {stop: old, after: 5s}
  - {promote: new, after: 30s}
  - {write: {at: new, key: order, value: paid}, after: 5s}
  - {restart: old, after: 10s}
  - {admin: {at: new, do: follow, primary: old}, after: 1s}
  - pause: 20s
expect: [{lost_writes: 1}]

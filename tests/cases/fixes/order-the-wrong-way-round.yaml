# why:
# says: resumed its configured role as primary
# says: 1. Telling r1 to follow r2 instead
title: A mistaken order is tried the other way round
system: redis
cluster: {replicas: [r1, r2], replication: {primary: {failover: off}}}
network: {latency: 2ms}
clients: [ann]
data: {stock: 7}
script:
  - {stop: r1, after: 1s}
  - {promote: r2, after: 10s}
  - {write: {at: r2, key: stock, value: 6}, after: 2s}
  - {restart: r1, after: 20s}
  - {admin: {at: r2, do: follow, primary: r1}, after: 2s}
  - {read: {at: r1, key: stock}, after: 15s}
expect: [{lost_writes: 1}]

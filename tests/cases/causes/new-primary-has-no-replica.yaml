# says: After its promotion, spare had no running replica left to confirm the write.
# says: spare got only 1 of 2 replies in time
# never says: would have succeeded
title: A promotion is not marked because the write would otherwise have been an errant one
system: mariadb
cluster:
  replicas: [main, spare, far]
  replication: {mariadb: {semi_sync: after_sync}}
network: {latency: 2ms}
clients: [web]
data: {seat: open}
script:
  - {stop: main, after: 2s}
  - {promote: spare, after: 3s}
  - {write: {at: spare, key: seat, value: sold}, after: 3s}
expect: [{timed_out: 1}]

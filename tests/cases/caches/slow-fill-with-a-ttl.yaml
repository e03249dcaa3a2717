# says: To recover, wait 4.97
title: An outdated entry with a TTL is fixed by waiting
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, ttl: 5s}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
  - write: {by: ann, key: price, value: 12}
  - {cache: {do: deliver, message: fill}, after: 20ms}
  - {read: {by: ben, key: price}, after: 20ms}
expect: [{stale_reads: 1}]

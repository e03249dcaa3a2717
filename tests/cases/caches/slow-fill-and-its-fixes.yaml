# says: In a slow fill, an old value reaches the cache after the invalidation.
# says: At 43 ms: Ben read price = 10 (v1) from the cache.
# says: was held in the network. Had that not happened
# says: To recover, evict price from the cache.
# says: --set cache.fill=lease
# says: --set cache.fill=if_newer
title: A slow fill is named, and a lease or a version prevents it
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, on_write: delete}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
  - write: {by: ann, key: price, value: 12}
  - {cache: {do: deliver, message: fill}, after: 20ms}
  - {read: {by: ben, key: price}, after: 20ms}
expect: [{stale_reads: 1}]

# says: Slow fill: Ben's old value reached the cache after the invalidation.
# says: Ben read from the cache and got price = 10 (v1).
# says: A reader began its load before the write was committed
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

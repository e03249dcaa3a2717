title: A versioned set that is dropped leaves the old value in the cache
system: postgres
cluster: {replicas: 1}
cache: {latency: 1ms, on_write: set, fill: if_newer}
clients: [{name: ann}, {name: ben}]
data: {price: 10}
script:
  - read: {by: ben, key: price}
  - {cache: {do: drop, message: invalidation}, after: 100ms}
  - write: {by: ann, key: price, value: 12}
  - until: {write: last, outcome: ok}
  - {read: {by: ben, key: price}, after: 100ms}
expect: [{read: last, returns: 10}, {stale_reads: 1}]

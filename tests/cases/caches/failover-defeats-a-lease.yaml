title: A lease does not prevent a stale read after a failover of the cache
system: postgres
cluster: {replicas: 1}
cache: {latency: 1ms, replica_lag: 100ms, fill: lease}
clients: [{name: ann}, {name: ben}]
data: {price: 10}
script:
  - read: {by: ben, key: price}
  - {write: {by: ann, key: price, value: 12}, after: 1s}
  - {cache: {do: fail_over}, after: 50ms}
  - {read: {by: ben, key: price}, after: 100ms}
expect: [{read: last, returns: 10}, {stale_reads: 1}]

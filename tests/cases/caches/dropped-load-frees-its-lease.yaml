title: A read whose load is dropped times out, and frees its lease
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, fill: lease}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - set: {timeout: 1s}
  - cache: {do: drop, message: load}
  - read: {by: ben, key: price}
    claim: {timed_out: 1}
  - read: {by: ann, key: price}
    claim: {all: [{read: last, returns: 10}, {read: last, took: {at_most: 5ms}}]}

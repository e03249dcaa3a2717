title: A client that gets no answer from the cache goes on to the store
system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
network: {latency: 1ms}
cache: {latency: 1ms, on_write: delete_first}
clients: [{name: ben}, {name: ann}]
data: {price: 10}
script:
  - set: {timeout: 1s}
  - cache: {do: delay, message: invalidation, by: 1001ms}
  - write: {by: ann, key: price, value: 12}
  - pause: 2s
    claim: {write: last, outcome: ok}
  - cache: {do: drop, message: lookup}
  - read: {by: ben, key: price}
expect: [{read: last, returns: 12}, {timed_out: 0}]

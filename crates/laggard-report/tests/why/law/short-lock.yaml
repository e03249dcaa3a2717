title: An outage of 4 s ends the leadership, and the fix needs a longer retry_timeout
system: postgres
cluster:
  replicas: [a, b, c]
  replication:
    postgres: {failover: patroni, patroni: {ttl: 20s, loop_wait: 1s, retry_timeout: 3s}}
clients: [ann]
data: {x: old}
script:
  - {isolate: a, after: 2s}
  - {heal: all, after: 4500ms}
  - {write: {by: ann, key: x, value: new}, after: 100ms}

title: A Redis primary that stops pauses writes, and waits no longer than 10 s
system: redis
cluster: {replicas: [a, b], replication: {primary: {failover: off}}}
network: {latency: 1ms}
data: {order: open}
script:
  - {partition: {between: [a, b]}, after: 2s}
  - write: {key: order, value: paid}
  - {stop: a, after: 100ms}
  - {read: {key: order, at: a}, after: 9s, claim: {read: last, returns: paid}}
  - write: {key: order, value: sent, at: a}
  - {heal: all, after: 2s, claim: {write: last, outcome: error}}
  - {promote: b, after: 5s}
  - {read: {key: order, at: b}, after: 1s}
expect: [{read: last, returns: open}]

title: A handover that cannot reach its successor ends when the network heals
system: redis
cluster:
  replicas: [a, b]
  replication: {primary: {failover: {after: 3s}}}
network: {latency: 1ms}
data: {x: 0}
script:
  - {freeze: a, after: 30ms}
  - {promote: {replica: b, by: failover}, after: 300ms}
  - {partition: {from: a, to: b}, after: 9s}
  - {thaw: a, after: 2s}
  - {heal: all, after: 300ms}
  - pause: 10s
  - write: {at: b, key: x, value: 1}
expect: [{primary: b}, {not: {primary: a}}, converged, {replica: a, key: x, holds: 1}]

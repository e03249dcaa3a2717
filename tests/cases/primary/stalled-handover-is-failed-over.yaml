title: The Sentinels replace a primary that has stepped down and cannot reach its successor
system: redis
cluster:
  replicas: [a, b, c]
  replication: {primary: {failover: {after: 3s}, priorities: {c: 1}}}
network: {latency: 1ms}
data: {x: 0}
script:
  - partition: {from: a, to: b}
  - promote: {replica: b, by: failover}
  - {write: {at: a, key: x, value: 1}, after: 1s, claim: {refused: 1}}
  - pause: 1min
  - write: {at: c, key: x, value: 2}
expect: [{primary: c}, converged, {replica: a, key: x, holds: 2}]

title: A primary that restarts before its successor has answered is the primary again
system: redis
cluster:
  replicas: [a, b]
  replication: {primary: {failover: off}}
network: {latency: 1ms}
data: {x: 0}
script:
  - partition: {from: a, to: b}
  - promote: {replica: b, by: failover}
  - {pause: 5s, claim: {not: {primary: a}}}
  - crash: a
  - restart: a
  - heal: all
  - write: {at: a, key: x, value: 1}
expect: [{primary: a}, {not: {primary: b}}, converged, {replica: b, key: x, holds: 1}]

title: A handover that the Sentinels have overtaken leaves one primary, which all replicas follow
system: redis
cluster:
  replicas: [a, b, c]
  replication: {primary: {failover: {after: 3s}, priorities: {c: 1}}}
network: {latency: 1ms}
data: {x: 0}
script:
  - {freeze: a, after: 30ms}
  - {promote: {replica: b, by: failover}, after: 300ms}
  - {partition: {from: a, to: b}, after: 9s}
  - {thaw: a, after: 2s}
  - {heal: all, after: 300ms}
  - pause: 1min
  - write: {at: c, key: x, value: 1}
expect: [{primary: c}, {not: {primary: a}}, {not: {primary: b}}, converged, {replica: a, key: x, holds: 1}]

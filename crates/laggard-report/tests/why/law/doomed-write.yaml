title: A primary that is cut off refuses a write, which it would otherwise lose
cluster:
  replicas: [a, b, c, d, e]
  replication: {primary: {failover: {after: 4s}, min_replicas: 2, max_lag: 2s}}
clients: [ann]
data: {x: old}
script:
  - {partition: [[a, b], [c, d, e]], after: 2s}
  - {write: {by: ann, at: a, key: x, value: new}, after: 20s}
  - {heal: all, after: 10s}

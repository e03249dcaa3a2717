title: An empty read counts as a read of the expired delete, which has beaten the client's write
cluster:
  replicas: [{name: a, clock: {skew: +3s}}, b]
  replication: {leaderless: {write: all, tombstones: {gc_grace: 5s, compact_every: 1h}}}
network: {latency: 100ms}
clients: [{name: ann, at: b}, {name: ben, at: a}]
data: {x: old}
script:
  - delete: {by: ben, key: x}
  - write: {by: ann, key: x, value: new}
  - pause: 20s
  - read: {by: ann, key: x}
expect: [{upholds: read_your_writes}]

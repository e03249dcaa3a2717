title: A read at ONE after a quorum write is not linearizable, despite blocking read repair
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {write: quorum, read: one, read_repair: blocking}}
network: {latency: 10ms}
data: {x: old}
script:
  - isolate: c
  - write: {at: a, key: x, value: new}
  - until: {write: last, outcome: ok}
  - {read: {at: c, key: x}, after: 100ms}
expect: [{read: last, returns: old}, {not: {history: linearizable}}]

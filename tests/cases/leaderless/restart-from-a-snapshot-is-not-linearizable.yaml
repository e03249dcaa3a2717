title: Quorums are not linearizable if a replica loses an acknowledged write in a crash
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {write: quorum, read: quorum, durability: {snapshot: 60s}, read_repair: blocking}}
network: {latency: 10ms}
data: {x: old}
script:
  - isolate: c
  - write: {at: a, key: x, value: new}
  - until: {write: last, outcome: ok}
  - crash: a
  - crash: b
  - restart: b
  - heal: all
  - {read: {at: c, key: x}, after: 100ms}
expect: [{read: last, returns: old}, {not: {history: linearizable}}]

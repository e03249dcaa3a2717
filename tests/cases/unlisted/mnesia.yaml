title: As in Mnesia, the minority refuses writes and stays old after the heal
cluster:
  replicas: [a, b, c]
  replication:
    leaderless: {n: all, write: quorum, read: one, failure_detector: {}}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - isolate: b
  - pause: 1min
  - write: {by: ann, key: x, value: new}
  - write: {by: ben, key: x, value: other}
  - {read: {by: ben, key: x}, after: 1s, claim: {read: last, returns: old}}
  - heal: all
  - pause: 1min
  - read: {by: ben, key: x}
expect: [{refused: 1}, {read: last, returns: old}, {replica: a, key: x, holds: new}]

title: As in Garage, a write through a slow clock wins, and one without a quorum leaves nothing
cluster:
  replicas: [a, {name: b, clock: {skew: -1min}}, c]
  replication:
    leaderless: {n: 3, write: quorum, read: quorum, read_repair: async}
  clocks: hlc
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: first}
  - pause: 1s
  - write: {by: ben, key: x, value: second}
  - pause: 1s
  - {read: {by: ann, key: x}, claim: {read: last, returns: second}}
  - crash: b
  - crash: c
  - pause: 1min
  - write: {by: ann, key: x, value: third}
  - pause: 5s
expect: [{refused: 1}, {lost_writes: 0}, {replica: a, key: x, holds: second}]

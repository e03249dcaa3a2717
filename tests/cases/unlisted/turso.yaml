title: As in Turso's sync, one of two concurrent values is lost without an error
cluster:
  replicas: [a, b]
  replication:
    leaderless: {anti_entropy: {every: 1s}}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {row1.name: old}
script:
  - isolate: b
  - write: {by: ann, key: row1.name, value: tea}
  - pause: 1s
  - write: {by: ben, key: row1.name, value: jam}
  - pause: 1s
  - heal: all
  - until: converged
expect: [{lost_writes: 1}, {refused: 0}, {timed_out: 0}]

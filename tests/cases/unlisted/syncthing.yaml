title: As in Syncthing, an edit survives a concurrent edit or delete
cluster:
  replicas: [a, b]
  replication:
    leaderless: {anti_entropy: {every: 1s}}
  conflicts: siblings
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {notes: old, plan: old}
script:
  - isolate: b
  - write: {by: ann, key: notes, value: tea}
  - pause: 1s
  - write: {by: ben, key: notes, value: jam}
  - pause: 1s
  - heal: all
  - until: converged
  - isolate: b
  - write: {by: ann, key: plan, value: new}
  - pause: 1s
  - delete: {by: ben, key: plan}
  - pause: 1s
  - heal: all
  - until: converged
  - read: {by: ben, key: plan}
expect: [{replica: a, key: notes, holds: [tea, jam]}, {read: last, returns: new}, {lost_writes: 0}]

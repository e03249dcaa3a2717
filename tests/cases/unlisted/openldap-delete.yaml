title: As in OpenLDAP, a change beats a later concurrent delete
cluster:
  replicas: [a, b]
  replication:
    leaderless: {anti_entropy: {every: 1s}}
  conflicts: winner
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {entry: old}
script:
  - isolate: b
  - write: {by: ann, key: entry, value: new-mail}
  - pause: 1s
  - delete: {by: ben, key: entry}
  - pause: 1s
  - heal: all
  - until: converged
  - read: {by: ben, key: entry}
expect: [{read: last, returns: new-mail}]

title: As in OpenLDAP, the later of two concurrent changes replaces the whole entry
cluster:
  replicas: [a, b]
  replication:
    leaderless: {anti_entropy: {every: 1s}}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {entry: old}
script:
  - isolate: b
  - write: {by: ann, key: entry, value: new-mail}
  - pause: 1s
  - write: {by: ben, key: entry, value: new-phone}
  - pause: 1s
  - heal: all
  - until: converged
expect: [{replica: a, key: entry, holds: new-phone}, {lost_writes: 1}]

title: As in Yjs, the order of arrival does not change the result
cluster:
  replicas: [a, b]
  replication:
    leaderless: {}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {bag: {set: []}}
script:
  - add: {by: ann, key: bag, value: tea}
  - add: {by: ben, key: bag, value: jam}
  - until: converged
expect: [{replica: a, key: bag, holds: [jam, tea]}, {replica: b, key: bag, holds: [jam, tea]}]

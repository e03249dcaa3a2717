title: Writes of two clients at one instant are concurrent, so either may win
cluster: {replicas: [a, b]}
clients: [{name: ann, at: a}, {name: bob, at: b}]
script:
  - write: {by: ann, key: x, value: 2}
  - write: {by: bob, key: x, value: 1}
  - until: converged
  - {read: {by: bob, key: x}, claim: {read: last, returns: 2}}
expect: [{history: linearizable}, {stale_reads: 0}, {not: {violated: read_your_writes}}]

title: Writes of one client at one instant are ordered, so the win of the first breaks PRAM
cluster: {replicas: [a, b]}
clients: [{name: bob, at: b}]
script:
  - write: {by: bob, key: x, value: 2, at: a}
  - write: {by: bob, key: x, value: 1, at: b}
  - until: converged
  - {read: {by: bob, key: x}, claim: {read: last, returns: 2}}
expect: [{not: {history: linearizable}}, {not: {history: pram}}]

title: Between regions the later timestamp wins, and of equal timestamps the larger value
cluster:
  replicas:
    - {name: u1, zone: us}
    - {name: u2, zone: us}
    - {name: u3, zone: us}
    - {name: e1, zone: eu}
    - {name: e2, zone: eu}
    - {name: e3, zone: eu}
  replication: {multi_region: {}}
network:
  latency: 1ms
  links: [{between: [us, eu], latency: 80ms}]
clients: [{name: ann, at: u1}, {name: bob, at: e1}]
script:
  - write: {by: ann, key: x, value: blue, stamp: 2s}
  - write: {by: bob, key: x, value: red, stamp: 1s}
  - write: {by: ann, key: y, value: blue, stamp: 1s}
  - write: {by: bob, key: y, value: red, stamp: 2s}
  - write: {by: ann, key: z, value: blue, stamp: 1s}
  - write: {by: bob, key: z, value: red, stamp: 1s}
  - until: converged
expect:
  - {replica: e1, key: x, holds: blue}
  - {replica: u1, key: y, holds: red}
  - {replica: u1, key: z, holds: red}

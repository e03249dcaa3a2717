title: A new leader of the write region feeds the far region, and takes its writes
cluster:
  replicas:
    - {name: u1, zone: us}
    - {name: u2, zone: us}
    - {name: u3, zone: us}
    - {name: e1, zone: eu}
    - {name: e2, zone: eu}
    - {name: e3, zone: eu}
  replication: {multi_region: {between: one_log, level: session, election: {timeout: 2s}}}
network:
  latency: 1ms
  links: [{between: [us, eu], latency: 80ms}]
data: {x: 0}
script:
  - write: {at: u1, key: x, value: 1}
  - {crash: u1, after: 500ms}
  - {write: {at: u2, key: x, value: 2}, after: 10s}
  - {until: {replica: e3, key: x, holds: 2}, within: 5s}
  - write: {at: e3, key: x, value: 3}
  - {restart: u1, after: 1s}
  - {until: converged, within: 20s}
expect: [{available: 100%}, {replica: u1, key: x, holds: 3}]

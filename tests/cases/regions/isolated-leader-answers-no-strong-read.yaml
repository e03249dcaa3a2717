title: An isolated leader answers no strong read, and its successor feeds the other region
cluster:
  replicas:
    - {name: u1, zone: us}
    - {name: u2, zone: us}
    - {name: u3, zone: us}
    - {name: e1, zone: eu}
    - {name: e2, zone: eu}
    - {name: e3, zone: eu}
  replication: {multi_region: {election: {timeout: 3s}}}
network:
  latency: 1ms
  links: [{between: [us, eu], latency: 80ms}]
data: {x: old}
script:
  - isolate: u1
  - {read: {at: u1, key: x, level: strong}, claim: {timed_out: 1}}
  - until: {any: [{primary: u2}, {primary: u3}]}
  - {write: {at: u2, key: x, value: new}, after: 2s, claim: {not: {primary: u1}}}
  - {pause: 100ms, claim: {write: last, outcome: ok}}
  - {until: {replica: e1, key: x, holds: new}, within: 5s}
  - heal: all
  - {until: converged, within: 40s}
expect: [{replica: u1, key: x, holds: new}]

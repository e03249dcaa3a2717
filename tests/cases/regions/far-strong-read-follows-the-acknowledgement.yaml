title: A strong read in the far region returns a write from the moment of its acknowledgement
cluster:
  replicas:
    - {name: u1, zone: us}
    - {name: u2, zone: us}
    - {name: u3, zone: us}
    - {name: e1, zone: eu}
    - {name: e2, zone: eu}
    - {name: e3, zone: eu}
  replication: {multi_region: {between: one_log, level: strong}}
network:
  latency: 1ms
  links: [{between: [us, eu], latency: 80ms}]
clients: [{name: ann, at: u1}, {name: bob, at: e2}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
  - pause: 50ms
  - {read: {by: bob, key: x, level: strong}, claim: {read: last, returns: old}}
  - {read: {by: bob, key: x, level: eventual}, claim: {read: last, returns: old}}
  - until: {write: last, outcome: ok}
  - {read: {by: bob, key: x, level: strong, at: e3}, claim: {read: last, returns: new}}

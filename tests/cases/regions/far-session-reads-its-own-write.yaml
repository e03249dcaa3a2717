title: A far session writes through the write region, and reads its write through any local replica
cluster:
  replicas:
    - {name: u1, zone: us}
    - {name: u2, zone: us}
    - {name: u3, zone: us}
    - {name: e1, zone: eu}
    - {name: e2, zone: eu}
    - {name: e3, zone: eu}
  replication: {multi_region: {between: one_log, level: session}}
network:
  latency: 1ms
  links: [{between: [us, eu], latency: 80ms}]
clients: [{name: bob, at: e2}]
data: {x: old}
script:
  - write: {key: x, value: new}
  - until: {write: last, outcome: ok}
    claim: {write: last, took: {at_least: 160ms, at_most: 170ms}}
  - {read: {key: x, at: e3}, claim: {read: last, returns: new}}
  - {read: {key: x, at: e2}, claim: {read: last, returns: new}}
  - {read: {key: x, at: e1}, claim: {read: last, returns: new}}

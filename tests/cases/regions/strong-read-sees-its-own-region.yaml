title: A strong read asks only its own region, so it can miss the write of another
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
data: {x: old}
script:
  - write: {at: u1, key: x, value: new}
  - {read: {at: u2, key: x, level: strong}, claim: {read: last, returns: new}}
  - {read: {at: e2, key: x, level: strong}, claim: {read: last, returns: old}}
  - pause: 200ms
  - {read: {at: e3, key: x, level: strong}, claim: {read: last, returns: new}}

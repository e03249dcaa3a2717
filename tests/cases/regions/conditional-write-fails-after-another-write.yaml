title: A conditional write fails if another client has written since its client's last version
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
clients: [{name: ann, at: u1}, {name: cid, at: u2}]
data: {x: 0}
script:
  - read: {by: ann, key: x, level: strong}
  - write: {by: ann, key: x, value: 1, if_version: last}
  - {pause: 10ms, claim: {write: last, outcome: ok}}
  - write: {by: cid, key: x, value: 2}
  - {write: {by: ann, key: x, value: 3, if_version: last}, after: 10ms}
  - {pause: 10ms, claim: {refused: 1}}
expect: [{replica: u1, key: x, holds: 2}]
# says: CONDITION

title: A write without a majority does not leave its region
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
  - partition: [[u2, u3]]
  - write: {at: u1, key: x, value: minority}
  - pause: 4s
    claim:
      all: [{timed_out: 1}, {replica: u1, key: x, holds: minority}, {replica: e1, key: x, holds: old}]
  - until: {any: [{primary: u2}, {primary: u3}]}
  - {write: {at: u2, key: x, value: majority}, after: 2s}
  - {heal: all, after: 1s}
  - {until: converged, within: 40s}
expect: [{replica: e1, key: x, holds: majority}]

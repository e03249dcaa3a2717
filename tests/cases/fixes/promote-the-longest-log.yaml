# why: c
# says: To recover, promote replica b, and then
title: Without a primary, the replica with the longest log is to be promoted
cluster: {replication: {primary: {}}}
network: {latency: 10ms}
script:
  - partition: {between: [a, c]}
  - write: {key: x, value: 1}
  - {destroy: a, after: 1s}
  - pause: 1s
expect: [{replica: b, key: x, holds: 1}, {replica: c, key: x, holds: null}]

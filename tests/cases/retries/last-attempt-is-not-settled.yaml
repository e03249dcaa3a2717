title: A cluster is not settled while a client has an attempt left that will reach a replica
cluster: {replicas: [a, b, c, d]}
network: {latency: 10ms}
clients: [{name: ann, route: round_robin, on_timeout: {retry_after: 1s}}]
data: {x: old}
script:
  - partition: {between: [ann, a]}
  - partition: {between: [ann, b]}
  - partition: {between: [ann, c]}
  - write: {by: ann, key: x, value: new}
  - {pause: 100ms, claim: {not: settled}}
expect: [{replica: d, key: x, holds: new}]

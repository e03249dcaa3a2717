title: With a redirect, the second write goes to the replica that has the first
cluster: {replicas: [a, b, c]}
network: {latency: 80ms}
clients: [{name: s, guarantees: [monotonic_writes], when_unable: redirect}]
data: {x: 1}
script:
  - isolate: a
  - write: {by: s, at: a, key: x, value: 2}
  - pause: 100ms
  - write: {by: s, at: b, key: y, value: 3}
  - pause: 200ms
expect: [{available: 100%}, {replica: a, key: y, holds: 3}, {upholds: monotonic_writes, by: s}]

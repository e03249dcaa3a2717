title: Reads at the primary are not linearizable if it loses an acknowledged write in a crash
cluster:
  replicas: [a, b]
  replication: {primary: {reads_from: primary, durability: {snapshot: 60s}}}
network: {latency: 10ms}
data: {x: old}
script:
  - write: {key: x, value: new}
  - {crash: a, after: 100ms}
  - restart: a
  - {read: {key: x}, after: 100ms}
expect: [{primary: a}, {read: last, returns: old}, {not: {history: linearizable}}]

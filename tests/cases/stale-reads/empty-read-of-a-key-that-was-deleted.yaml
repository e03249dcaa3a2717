title: A read that finds nothing breaks linearizability if a write has replaced the delete
cluster: {replicas: [a, b, c]}
script:
  - isolate: c
  - write: {at: a, key: x, value: old}
  - {delete: {at: a, key: x}, after: 1s}
  - {write: {at: a, key: x, value: new}, after: 1s}
  - {read: {at: c, key: x}, after: 1s}
expect: [{stale_reads: 1}, {not: {history: linearizable}}]

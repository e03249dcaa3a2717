title: With monotonic reads, a replica answers again once it has caught up
clients: [{name: s, at: a, guarantees: [monotonic_reads]}, {name: w, at: a}]
data: {x: 1}
script:
  - isolate: a
  - write: {by: w, key: x, value: 2}
  - {read: {by: s, at: a, key: x}, after: 100ms}
  - read: {by: s, at: b, key: x}
    claim: {read: last, outcome: error}
  - heal: all
  - write: {by: w, key: x, value: 3}
  - {read: {by: s, at: b, key: x}, after: 1s}
expect: [{read: last, returns: 3}, {refused: 1}, {upholds: monotonic_reads, by: s}]

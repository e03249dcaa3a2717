title: With a redirect, a monotonic read goes to a replica that is not behind
clients:
  - {name: ann, guarantees: [monotonic_reads], when_unable: redirect}
  - {name: shop}
data: {x: 1}
script:
  - isolate: a
  - write: {by: shop, at: a, key: x, value: 2}
  - read: {by: ann, at: a, key: x}
  - read: {by: ann, at: b, key: x}
expect: [{read: last, returns: 2}, {refused: 0}, {upholds: monotonic_reads, by: ann}]

title: A waiting monotonic read is answered at the moment when its replica catches up
network: {latency: 80ms}
clients:
  - {name: ann, guarantees: [monotonic_reads], when_unable: wait}
  - {name: shop}
data: {x: 1}
script:
  - write: {by: shop, at: a, key: x, value: 2}
  - read: {by: ann, at: a, key: x}
  - read: {by: ann, at: b, key: x}
    claim: {all: [{read: last, returns: 2}, {read: last, took: {at_least: 80ms, at_most: 80ms}}]}
expect: [{upholds: monotonic_reads, by: ann}]

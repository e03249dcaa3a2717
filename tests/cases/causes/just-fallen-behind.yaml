# says: has just fallen behind
title: At the instant of a write, a replica has just fallen behind
network: {latency: 4ms}
script:
  - {write: {key: x, value: 1}, after: 5s}
  - read: {key: x, at: b}
expect: [{stale_reads: 1}]

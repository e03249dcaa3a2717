# The two writes happen at the same instant, so they are concurrent. Their timestamps are equal, and the larger value wins.
title: Two writes at one instant
cluster: {replicas: [a, b]}
script:
  - write: {key: x, value: 2, at: a}
  - write: {key: x, value: 1, at: b}
  - until: converged
  - read: {key: x, at: b}
    claim: {read: last, returns: 2}
expect: [{history: linearizable}, {stale_reads: 0}, {not: {violated: read_your_writes}}]

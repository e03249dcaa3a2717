# says: Your read waited for replica e and
# says: The write, which is still in flight, will reach replica e
# says: e is STALE
title: A coordinator without a copy is not taken for the replica that lags
cluster: {replicas: 5, replication: {leaderless: {n: 3}}}
network:
  latency: 1ms
  links:
    - {between: [a, b], latency: 300ms}
    - {between: [a, e], latency: 300ms}
    - {between: [a, d], latency: 9ms}
script:
  - write: {key: x, value: 1, at: a}
  - read: {key: x, at: d}
expect: [{stale_reads: 1}]

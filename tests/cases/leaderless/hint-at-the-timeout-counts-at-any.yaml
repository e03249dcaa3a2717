# The only replica of x is b, which is silent but not yet believed down.
title: The hint that is stored at the timeout acknowledges a write at level ANY
system: cassandra
cluster: {replicas: [a, b], replication: {leaderless: {n: 1}}}
script:
  - isolate: b
  - write: {key: x, value: 1, level: any}
  - {pause: 2100ms, claim: {write: last, took: {at_least: 2s, at_most: 2s}}}
  - heal: all
  - freeze: b
  - write: {key: x, value: 2, level: any}
  - {pause: 2100ms, claim: {write: last, took: {at_least: 2s, at_most: 2s}}}
  - crash: b
  - write: {key: x, value: 3, level: any}
  - {pause: 2100ms, claim: {write: last, took: {at_least: 2s, at_most: 2s}}}
expect: [{available: 100%}]

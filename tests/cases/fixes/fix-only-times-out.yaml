# A fix may work by making the read fail.
# one seed: the fill must meet the restarted replica
# why: last-read
# says: now gets a timeout
title: A fix that only makes the read time out
seed: 28028
system: dynamo
cluster: {replicas: [a, b, c, d], replication: {leaderless: {n: 2, durability: {snapshot: 100s}}}}
network: {latency: 20ms}
cache: {on_write: set, pause: {exponential: {mean: 100ms}}}
clients: [{name: ann, at: a}, {name: ben, at: c}, {name: cy, at: b}]
keys: [x, y]
data: {x: x0, y: y0, likes: {counter: 0}}
script:
  - {read: {by: ben, key: y, at: a}, after: 300ms}
  - {cleanup: all, after: 4s}
  - {increment: {by: ann, key: likes, amount: 1}, after: 4s}
  - {stop: a, after: 1s}
  - {crash: b, after: 10ms}
  - {restart: b, after: 50ms}
  - {read: {by: ben, key: likes, at: c}, after: 300ms}
  - {restart: a, after: 50ms}
  - {freeze: a, after: 300ms}
  - {read: {by: cy, key: likes}, after: 300ms}
expect: [stale_reads: {at_least: 1}]

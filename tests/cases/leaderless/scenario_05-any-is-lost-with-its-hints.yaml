# The replicas of x are b, c and d.
title: A write at level ANY is lost when the holder of its hints is destroyed
cluster: {replicas: 4, replication: {leaderless: {n: 3, hints: {replay_every: 5s}}}}
data: {x: 1}
script:
  - crash: b
  - crash: c
  - crash: d
  - write: {at: a, key: x, value: 2, level: any}
  - {pause: 3s, claim: {lost_writes: 0}}
  - {destroy: a, claim: {lost_writes: 1}}
  - restart: b
  - pause: 10s
expect: [{replica: b, key: x, holds: 1}]

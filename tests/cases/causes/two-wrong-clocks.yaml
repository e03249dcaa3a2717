# says: the clock of replica a was 5 s ahead
# never says: the clock of replica b was
title: Two wrong clocks
cluster: {replicas: [{name: a, clock: {skew: +5s}}, b, c]}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: 0}
script:
  - write: {by: ann, key: x, value: 1}
  - until: converged
  - write: {by: bob, key: x, value: 2}
  - pause: 1s
  - skew: {replica: b, by: +60s}
expect: [{lost_writes: 1}]

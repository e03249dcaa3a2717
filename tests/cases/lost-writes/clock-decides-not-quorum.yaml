title: A clock that is ahead decides, whatever the quorum
cluster: {replicas: [{name: a, clock: {skew: +5s}}, b, c], replication: {leaderless: {write: one, read: one}}}
clients: [{name: p, at: a}, {name: q, at: b}]
data: {x: 0}
script:
  - write: {by: p, key: x, value: 1}
  - until: converged
  - write: {by: q, key: x, value: 2}
  - pause: 1s
# says: x = 2 (v3).
# says: --set clocks=right
# says: Hybrid logical clocks
# never says: --set levels=
# never says: --set 'levels=
expect: [{lost_writes: 1}]
# says: lost x = 2 (v3): it lost to an earlier write, and the clock of replica a was 5 s ahead

title: The second coordinator, whose clock is behind, never heard of the first
cluster:
  replicas: [a, {name: b, clock: {skew: -10s}}, c]
  replication: {leaderless: {write: quorum, read: quorum}}
network: {latency: 50ms}
clients: [{name: one, at: a}, {name: two, at: b}, {name: three, at: c}]
data: {x: old}
script:
  - partition: {between: [a, b]}
  - write: {by: one, key: x, value: first}
  - pause: 1s
  - write: {by: two, key: x, value: second}
  - pause: 1s
  - read: {by: three, key: x}
    claim: {all: [{read: last, returns: first}, {read: last, stale: true}]}
  - heal: all
  - repair: all
  - until: converged
  - read: {by: three, key: x}
    claim: {all: [{read: last, returns: first}, {read: last, stale: false}]}
# says: Why was Two's write of
# says: --set clocks=right
# never says: cluster.clocks=hlc
# never says: --set levels=
# never says: --set 'levels=
expect: [{lost_writes: 1}]
# says: lost x = "second" (v3): it lost to an earlier write, and the clock of replica b was 10 s behind

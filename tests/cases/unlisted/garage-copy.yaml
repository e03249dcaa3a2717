title: A quorum write through a slow clock is acknowledged and never read
cluster:
  replicas: [a, {name: b, clock: {skew: -1min}}, c]
  replication:
    leaderless: {n: 3, write: quorum, read: quorum, read_repair: async}
  clocks: physical
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: first}
  - pause: 1s
  - write: {by: ben, key: x, value: second}
  - pause: 1s
  - read: {by: ben, key: x}
expect: [{read: last, returns: first}, {lost_writes: 1}, {stale_reads: 0}]

title: Of two overlapping writes the earlier is acknowledged later
cluster: {replication: {leaderless: {write: quorum, read: quorum}}}
network:
  latency: 10ms
  links: [{between: [a, b], latency: 100ms}, {between: [a, c], latency: 100ms}]
clients: [{name: one, at: a}, {name: two, at: b}, {name: three, at: c}]
data: {x: 0}
script:
  - write: {by: one, key: x, value: slow}
  - pause: 20ms
  - write: {by: two, key: x, value: quick}
  - pause: 5s
  - read: {by: three, key: x}
    claim: {read: last, returns: quick}
  - pause: 1h
  - read: {by: three, key: x}
expect: [{stale_reads: 0}, {lost_writes: 1}]
# never says: STALE

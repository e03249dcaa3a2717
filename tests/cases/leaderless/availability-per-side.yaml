title: Who is served depends on the side of the partition
cluster: {replication: {leaderless: {write: quorum, read: quorum, timeout: 500ms, anti_entropy: {every: 1s}}}}
network: {latency: 20ms}
clients: [{name: many, at: a}, {name: few, at: c}]
data: {x: 0}
script:
  - partition: [[a, b], [c]]
  - write: {by: many, key: x, value: 1}
  - read: {by: many, key: x}
  - read: {by: many, key: x}
  - write: {by: few, key: x, value: 2}
  - pause: 1s
  - read: {by: few, key: x}
  - pause: 1s
expect: [{timed_out: 2}, {refused: 0}, {stale_reads: 0}]
# says: 3 of 3 on the side of a and b, 0 of 2 on the side of c

title: Of equal stamps the larger bytes win, and those of -1 are larger than those of 1
system: cassandra
network: {latency: 1ms}
clients: [{name: alice, at: a}, {name: bob, at: b}]
data: {x: 5}
script:
  - partition: [[a], [b, c]]
  - write: {by: alice, key: x, value: 1, stamp: 1s}
  - write: {by: bob, key: x, value: -1, stamp: 1s}
  - heal: all
  - repair: all
  - until: converged
expect: [{replica: a, key: x, holds: -1}]
# says: a lightweight transaction (UPDATE … IF) for every write
# never says: No fix was found

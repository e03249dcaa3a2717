# says: To recover, heal the partition, and then
title: A replica behind a partition needs a heal
cluster: {replication: {leaderless: {write: one, read: one, anti_entropy: {every: 1s}}}}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: 0}
script:
  - partition: {between: [a, b]}
  - partition: {between: [b, c]}
  - write: {by: ann, key: x, value: 1}
  - pause: 1s
expect: [{replica: b, key: x, holds: 0}]

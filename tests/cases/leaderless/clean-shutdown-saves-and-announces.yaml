title: A clean shutdown saves all data, and the other replicas know of it at once
cluster:
  replication: {leaderless: {failure_detector: {timeout: 5s}, durability: {snapshot: 1h}}}
data: {x: 1}
script:
  - write: {at: a, key: x, value: 2}
  - pause: 200ms
  - stop: a
  - pause: 1s
  - {read: {at: b, key: x, level: all}, claim: {refused: 1}}
  - {read: {at: c, key: x, level: all}, claim: {refused: 2}}
expect: [{replica: a, key: x, holds: 2}]

title: A crash loses what no snapshot has, and the other replicas do not notice it at once
cluster:
  replication: {leaderless: {failure_detector: {timeout: 5s}, durability: {snapshot: 1h}}}
data: {x: 1}
script:
  - write: {at: a, key: x, value: 2}
  - pause: 200ms
  - crash: a
  - pause: 1s
  - {read: {at: b, key: x, level: all}, claim: {all: [{refused: 0}, {timed_out: 1}]}}
expect: [{replica: a, key: x, holds: 1}]

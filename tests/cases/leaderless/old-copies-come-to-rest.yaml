title: Old copies at former owners do not add and remove a forgotten revision for ever
cluster:
  conflicts: winner
  versions: {truncate_at: 2}
  replication: {leaderless: {n: 3, anti_entropy: {every: 1s}}}
network: {latency: 2ms}
script:
  # The replicas of x are b, c and a, in this order.
  - write: {at: b, key: x, value: milk, level: all}
  - pause: 500ms
  - set: {n: 2}
  - write: {at: b, key: x, value: tea, level: all}
  - pause: 500ms
  - set: {n: 1}
  # The history of jam has tea, but no longer milk.
  - write: {at: b, key: x, value: jam, level: all}
  - pause: 10s
    claim: {all: [{replica: a, key: x, holds: milk}, {replica: c, key: x, holds: tea}]}
  - {until: settled, within: 1m}
expect:
  - {replica: b, key: x, holds: jam}
  - {replica: b, key: x, siblings: [jam, milk]}

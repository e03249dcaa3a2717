title: Split brain
about: Two customers edit one cart on both sides of a partition.
seed: 42
cluster:
  replicas: [ams, lon, nyc]
  replication:
    leaderless: {n: 3, write: one, read: 1, read_repair: off, anti_entropy: {every: 500ms, style: push_pull}}
  conflicts: last_write_wins
network:
  latency: 80ms
  links: [{between: [ams, nyc], latency: 300ms}]
clients:
  - {name: alice, at: ams}
  - {name: bob, at: nyc, guarantees: [read_your_writes]}
data: {cart: tea}
script:
  - partition: [[ams, lon], [nyc]]
  - write: {by: alice, key: cart, value: jam}
  - write: {by: bob, key: cart, value: fig}
  - until: settled
  - say: Alice's side has agreed on jam. Bob's cannot know.
    claim: {all: [{replica: lon, key: cart, holds: jam}, {replica: nyc, key: cart, holds: fig}]}
  - predict: What will Bob read?
    choices: {a: tea, b: jam, c: fig, d: ~}
  - read: {by: bob, key: cart}
    answer: c
  - heal: all
  - until: converged
expect:
  - converged: {within: 3s}
  - lost_writes: 1
  - upholds: read_your_writes

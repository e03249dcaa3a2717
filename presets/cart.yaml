# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The example of the documentation, and the shortest preset that uses most features.
# One acknowledged write is lost here without an error, although no machine ever fails.

title: One cart, two customers
about: Two customers edit one cart on both sides of a partition.
seed: 42
cluster:
  replicas: [ams, lon, nyc]        # names, or a count, or maps: {name, zone, clock: {skew, drift}}
  replication:
    leaderless: {n: 3, write: one, read: one, read_repair: off, anti_entropy: {every: 500ms, style: push_pull}}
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
  - say: Alice's side has agreed on jam. Bob's side has not received it.
    claim: {all: [{replica: lon, key: cart, holds: jam}, {replica: nyc, key: cart, holds: fig}]}
  - predict: What will Bob read?
    choices: {a: tea, b: jam, c: fig}
  - read: {by: bob, key: cart}
    answer: c                      # judged: the read must return fig
  - heal: all
  - until: converged
expect:
  - converged: {within: 3s}        # after the last heal
  - lost_writes: 1                 # acknowledged, concurrent, silently overwritten
  - upholds: read_your_writes

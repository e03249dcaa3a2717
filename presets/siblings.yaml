# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The same partition as in the cart preset, but nothing is lost. Concurrent values are kept side by side until
# a client that has read them all writes one that replaces them. The store picks no winner, so the reader must.

title: "Siblings: keep both, decide later"
about: Siblings keep the values that last write wins would drop. A client that has read both can merge them with a write.
seed: 8

cluster:
  replicas: [ams, lon, nyc]
  replication:
    leaderless: {n: 3, write: one, read: one, anti_entropy: {every: 1s, style: push_pull}}
  conflicts: siblings

network: {latency: 400ms}

clients:
  - {name: alice, at: ams}
  - {name: bob, at: nyc}
  - {name: carol, at: lon}

data: {cart: tea}

script:
  - isolate: nyc
  - read: {by: alice, key: cart}
  - read: {by: bob, key: cart}
  - write: {by: alice, key: cart, value: tea+jam}
  - write: {by: bob, key: cart, value: tea+fig}
  - until: settled
  - say: Alice adds jam and Bob adds fig. Neither can see the other's write.
    claim: {all: [{replica: lon, key: cart, holds: tea+jam}, {replica: nyc, key: cart, holds: tea+fig}]}
  - predict: The partition will heal. What will Carol read in London then?
    choices: {a: tea+jam, b: tea+fig, c: [tea+jam, tea+fig]}
  - heal: nyc
  - until: converged
  - read: {by: carol, key: cart}
    answer: c
    claim: {replica: ams, key: cart, siblings: 2}
  - say: She reads both carts. Neither writer had seen the other's cart, so neither cart may replace the other.
    claim: {read: last, returns: [tea+jam, tea+fig]}
  - pause: 1s
  - write: {by: carol, key: cart, value: tea+jam+fig}
  - say: Carol merges the carts, and her write records that she has seen both. In London, it has already replaced the two siblings.
    claim: {replica: lon, key: cart, holds: tea+jam+fig}
  - until: converged
  - read: {by: bob, key: cart}
    claim: {all: [{read: last, returns: tea+jam+fig}, {replica: nyc, key: cart, siblings: 1}]}
  - say: All replicas hold one value. If Carol had not read first, there would now be three. Next, Alice will write gum without reading.
    claim: converged
  - write: {by: alice, key: cart, value: gum, context: none}
  - until: converged
  - say: There are two siblings again, because a write replaces only the values that its client has read.
    claim: {replica: nyc, key: cart, siblings: [tea+jam+fig, gum]}

expect:
  - converged: {within: 2s}
  - lost_writes: 0
  - stale_reads: 0
  - {replica: lon, key: cart, siblings: [gum, tea+jam+fig]}

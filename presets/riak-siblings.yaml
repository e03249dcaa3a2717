# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Riak's defaults for a custom bucket type: three copies, a quorum for every read and write, and
# allow_mult, which keeps concurrent values as siblings. A quorum does not prevent siblings.
# Their number depends on the context, that is, on whether a client reads before it writes.

title: Siblings in Riak
about: Quorum reads and writes still leave two values, because a write replaces only what its client has read.
seed: 23
system: riak
cluster: {replicas: [oslo, lima, rome]}

network: {latency: 300ms}

clients:
  - {name: alice, at: oslo}
  - {name: bob, at: lima}
  - {name: carol, at: rome}

data: {cart: tea}

script:
  - read: {by: alice, key: cart}
    claim: {read: last, returns: tea}
  - read: {by: bob, key: cart}
    claim: {read: last, returns: tea}
  - say: There are three copies, and each read or write waits for two. Alice and Bob both read tea.
    claim: {replica: rome, key: cart, holds: tea}
  - write: {by: alice, key: cart, value: tea+jam}
  - write: {by: bob, key: cart, value: tea+fig}
  - say: Now Alice adds jam and Bob adds fig, at the same moment.
    claim: {all: [{replica: oslo, key: cart, holds: tea+jam}, {replica: lima, key: cart, holds: tea+fig}]}
  - predict: A quorum will acknowledge both writes. What will Carol read then?
    choices: {a: tea+jam, b: tea+fig, c: [tea+jam, tea+fig]}
  - pause: 700ms
  - read: {by: carol, key: cart}
    answer: c
    claim: {lost_writes: 0}
  - say: She reads both values, as siblings. A quorum determines which replicas take part, but it does not order the writes.
    claim: {read: last, returns: [tea+jam, tea+fig]}
  - pause: 1s
  - say: Alice will add gum without reading again. Her context still says that she has seen only tea.
  - predict: How many siblings will there be after her write?
    choices: {a: one, b: two, c: three}
  - write: {by: alice, key: cart, value: tea+jam+gum}
  - until: settled
  - read: {by: carol, key: cart}
  - judge:
      a: {replica: oslo, key: cart, siblings: 1}
      b: {replica: oslo, key: cart, siblings: 2}
      c: {replica: oslo, key: cart, siblings: 3}
    answer: c
  - say: There are three. Alice had not read her own write, so she could not replace it. Every write without a read adds a sibling.
    claim: {read: last, returns: [tea+jam, tea+fig, tea+jam+gum]}
  - pause: 1s
  - write: {by: carol, key: cart, value: tea+jam+gum+fig}
  - say: Carol has read all three siblings and merges them. Her context tells the store which values her write replaces.
    claim: {replica: rome, key: cart, holds: tea+jam+gum+fig}
  - until: settled
  - read: {by: bob, key: cart}
    claim:
      all:
        - {read: last, returns: tea+jam+gum+fig}
        - {replica: oslo, key: cart, siblings: 1}
        - {replica: lima, key: cart, siblings: 1}
        - {replica: rome, key: cart, siblings: 1}
  - say: There is one value again, and nothing was lost. With siblings, a client must always read, merge and then write.
    claim: {lost_writes: 0}

expect:
  - converged: {within: 20s}
  - lost_writes: 0
  - stale_reads: 0

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Riak's defaults for a custom bucket type: three copies, a quorum for every read and write, and
# allow_mult, which keeps concurrent values as siblings. A quorum does not prevent siblings.
# Their number depends on the context, that is, on whether a client reads before it writes.

title: Siblings in Riak
about: Quorum reads and writes still leave two values, because a write replaces only what its client has read.
seed: 23
system: riak

network: {latency: 300ms}

clients:
  - {name: alice, at: a}
  - {name: bob, at: b}
  - {name: carol, at: c}

data: {cart: tea}

script:
  - say: There are three copies, and each read or write waits for two. Alice and Bob both read the cart.
  - read: {by: alice, key: cart}
    claim: {read: last, returns: tea}
  - read: {by: bob, key: cart}
    claim: {read: last, returns: tea}
  - say: Both saw tea. Now both put something in, at the same moment.
  - write: {by: alice, key: cart, value: tea+jam}
  - write: {by: bob, key: cart, value: tea+fig}
  - pause: 700ms
  - predict: Both writes were acknowledged by a quorum. What does Carol read?
    choices: {a: tea+jam, b: tea+fig, c: [tea+jam, tea+fig]}
  - read: {by: carol, key: cart}
    answer: c
    claim: {lost_writes: 0}
  - say: Both, as siblings. A quorum decides which replicas take part, but it does not order the writes.
  - pause: 1s
  - say: Alice adds gum without looking again. Her context still says that she has seen tea, and tea alone.
  - write: {by: alice, key: cart, value: tea+jam+gum}
  - until: settled
  - predict: How many siblings are there now?
    choices:
      a: tea+jam+gum
      b: [tea+jam+gum, tea+fig]
      c: [tea+jam, tea+fig, tea+jam+gum]
  - read: {by: carol, key: cart}
    answer: c
    claim: {replica: a, key: cart, siblings: 3}
  - say: Three. Alice had not read her own write, so she could not replace it. Every write without a read adds one.
  - pause: 1s
  - say: Carol has just read all three. She merges them, and her context says what her write replaces.
  - write: {by: carol, key: cart, value: tea+jam+gum+fig}
  - until: settled
  - read: {by: bob, key: cart}
    claim:
      all:
        - {read: last, returns: tea+jam+gum+fig}
        - {replica: a, key: cart, siblings: 1}
        - {replica: b, key: cart, siblings: 1}
        - {replica: c, key: cart, siblings: 1}
  - say: There is one value again, and nothing was lost. With siblings, a client must always read, merge and then write.

expect:
  - converged: {within: 20s}
  - lost_writes: 0
  - stale_reads: 0

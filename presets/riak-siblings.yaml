# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Riak as it comes with a bucket type of one's own: three copies, a quorum for every read and write, and
# allow_mult: values that were written at the same time are kept as siblings. The quorum does not prevent them.
# What makes them few or many is the context: whether a client that writes has read first.

title: Siblings in Riak
about: A quorum each way, and still two values. A write replaces what its client has read, and nothing else.
seed: 23
system: riak

network: {latency: 300ms}

clients:
  - {name: alice, at: a}
  - {name: bob, at: b}
  - {name: carol, at: c}

data: {cart: tea}

script:
  - say: Three copies; a write waits for two of them, a read for two. Alice and Bob both look into the cart.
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
  - say: Both, as siblings. A quorum says who takes part, not who comes first.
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
  - say: One value again, and nothing was lost. Read, merge, write - that is the whole discipline.

expect:
  - converged: {within: 20s}
  - lost_writes: 0
  - stale_reads: 0

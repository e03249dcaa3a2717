# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The same cart and the same two edits as in cart-siblings, but stored as an observed-remove set (OR-set).
# Each element remembers the add that created it, and a remove cancels only the adds that it has seen.

title: The cart as an OR-set
about: In an observed-remove set, the removed book stays removed and the added cup stays. An add wins over a concurrent remove.
retells:
  - source: Shapiro et al., A comprehensive study of Convergent and Commutative Replicated Data Types, 2011
    place: section 3.3.5
    example: the observed-remove set
seed: 4

cluster:
  replicas: [ams, lon, nyc]
  replication:
    leaderless: {n: 3, write: one, read: one, anti_entropy: {every: 1s, style: push_pull}}

network: {latency: 300ms}

clients:
  - {name: phone, at: ams}
  - {name: laptop, at: nyc}

data: {cart: {set: [book, pen]}}

script:
  - say: A cart that contains a book and a pen is open on a phone and on a laptop.
    claim: {replica: ams, key: cart, holds: [book, pen]}
  - isolate: nyc
  - remove: {by: phone, key: cart, value: book}
  - add: {by: laptop, key: cart, value: cup}
  - until: settled
  - say: A partition separates the two devices. The phone removes the book, and the laptop adds a cup.
    claim: {all: [{replica: lon, key: cart, holds: pen}, {replica: nyc, key: cart, holds: [book, pen, cup]}]}
  - predict: The partition will heal. What will be in the cart then?
    choices: {a: [book, pen, cup], b: [pen, cup], c: pen}
  - heal: nyc
  - until: converged
  - read: {by: laptop, key: cart}
    answer: b
  - say: Both edits took effect. The book is gone because the phone removed it. The phone never saw the cup, so the cup stays.
    claim: {replica: nyc, key: cart, holds: [cup, pen]}
  - isolate: nyc
  - remove: {by: phone, key: cart, value: pen}
  - add: {by: laptop, key: cart, value: pen}
  - until: settled
  - say: During a second partition, the phone removes the pen while the laptop adds the pen again.
    claim: {all: [{replica: ams, key: cart, holds: cup}, {replica: nyc, key: cart, holds: [cup, pen]}]}
  - heal: nyc
  - until: converged
  - say: The pen stays. The remove cancelled only the add that the phone had seen, not the laptop's new add.
    claim: {replica: ams, key: cart, holds: [cup, pen]}

expect:
  - {replica: lon, key: cart, holds: [cup, pen]}
  - {replica: lon, key: cart, lacks: book}
  - lost_writes: 0
  - converged: {within: 2s}

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The same cart and the same two edits as in cart-siblings, but stored as an observed-remove set (OR-set).
# Each element remembers the add that created it, and a remove cancels only the adds that it has seen.

title: The cart as an OR-set
about: In an observed-remove set, the removed book stays removed and the added cup stays. An add wins over a concurrent remove.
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
  - say: A cart with a book and a pen in it, open on a phone and on a laptop.
  - isolate: nyc
  - remove: {by: phone, key: cart, value: book}
  - add: {by: laptop, key: cart, value: cup}
  - until: settled
  - say: A partition separates the two. The phone removes the book, and the laptop adds a cup.
    claim: {all: [{replica: lon, key: cart, holds: pen}, {replica: nyc, key: cart, holds: [book, pen, cup]}]}
  - heal: nyc
  - until: converged
  - predict: What is in the cart now?
    choices: {a: [book, pen, cup], b: [pen, cup], c: pen}
  - read: {by: laptop, key: cart}
    answer: b
  - say: Both edits took effect. London had seen the book and removed it, so it is gone. London had never seen the cup, so it stays.
  - say: And if one side removes what the other adds, at the same time?
  - isolate: nyc
  - remove: {by: phone, key: cart, value: pen}
  - add: {by: laptop, key: cart, value: pen}
  - heal: nyc
  - until: converged
    claim: {replica: ams, key: cart, holds: [cup, pen]}
  - say: The pen stays. The remove cancelled only the pen that it had seen, and the laptop had added a new one.

expect:
  - {replica: lon, key: cart, holds: [cup, pen]}
  - {replica: lon, key: cart, lacks: book}
  - lost_writes: 0
  - converged: {within: 2s}

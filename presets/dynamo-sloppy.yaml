# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Dynamo with N = 3, W = 2, R = 2. Since 2 + 2 > 3, every read should see every write, but only if the
# three replicas are always the same. In Dynamo they are not: while some are down, the next healthy
# nodes stand in for them. (DeCandia et al., 2007, section 4.6: sloppy quorum and hinted handoff.)

title: Dynamo's sloppy quorum misses a write
about: Two of three home replicas are down, and stand-ins take the write. A read then asks the replicas that missed it.
seed: 17
system: dynamo

cluster:
  replicas: [b, c, d, e, a]
  replication:
    leaderless: {anti_entropy: off}     # so that nothing but hints and reads brings the write home

network:
  latency: 400ms
  links: [{between: [b, c], latency: 50ms}]

clients:
  - {name: alice, at: a}
  - {name: bob, at: b}

data: {cart: tea}

script:
  - say: There are five nodes, and a, b and c hold the cart. Alice reads it.
    claim:
      all:
        - {replica: a, key: cart, holds: tea}
        - {replica: c, key: cart, holds: tea}
        - {replica: d, key: cart, holds: null}
  - read: {by: alice, key: cart}
    claim: {read: last, returns: tea}
  - crash: b
  - crash: c
  - say: Two of the three go down. A strict quorum of two would now refuse every write.
  - write: {by: alice, key: cart, value: tea+jam}
  - pause: 1500ms
  - say: Dynamo accepts the write. a has it, and d and e stand in for b and c. Each keeps a hint that names the real owner.
    claim: {all: [{replica: a, key: cart, holds: tea+jam}, {refused: 0}, {timed_out: 0}]}
  - restart: b
  - restart: c
  - predict: b and c are back, and Bob reads at once. R = 2 of N = 3. What is in the cart?
    choices: {a: tea+jam, b: tea}
  - read: {by: bob, key: cart}
    answer: b
    claim: {read: last, stale: true}
  - say: b and c answered first, and neither of them has the write. Only a, d and e have it.
    claim: {stale_reads: 1}
  - pause: 100ms
  - say: a was asked as well. When its answer comes, b repairs itself and c. The hints would do that later.
  - until: converged
  - read: {by: bob, key: cart}
    claim: {all: [{read: last, returns: tea+jam}, {replica: b, key: cart, siblings: 1}]}
  - say: R + W > N guarantees an overlap only while the N replicas stay the same.

expect:
  - converged: {within: 15s}
  - lost_writes: 0
  - stale_reads: 1
  - refused: 0

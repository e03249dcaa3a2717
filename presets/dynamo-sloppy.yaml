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
  replicas: [rome, lima, bern, cork, oslo]
  replication:
    leaderless: {anti_entropy: off}     # so that nothing but hints and reads brings the write home

network:
  latency: 400ms
  links: [{between: [rome, lima], latency: 50ms}]

clients:
  - {name: alice, at: oslo}
  - {name: bob, at: rome}

data: {cart: tea}

script:
  - read: {by: alice, key: cart}
    claim: {read: last, returns: tea}
  - say: There are five nodes, and Oslo, Rome and Lima hold the cart. Alice reads it.
    claim:
      all:
        - {replica: oslo, key: cart, holds: tea}
        - {replica: lima, key: cart, holds: tea}
        - {replica: bern, key: cart, holds: null}
  - crash: rome
  - crash: lima
  - say: Two of the three go down. A strict quorum of two would now refuse every write.
  - write: {by: alice, key: cart, value: tea+jam}
  - pause: 1500ms
  - say: Dynamo accepts Alice's write. Oslo has it, and Bern and Cork stand in for Rome and Lima. Each keeps it as a hint for the real owner.
    claim: {all: [{replica: oslo, key: cart, holds: tea+jam}, {refused: 0}, {timed_out: 0}]}
  - restart: rome
  - restart: lima
  - predict: Rome and Lima are back, and Bob reads at once. R = 2 of N = 3. What is in the cart?
    choices: {a: tea+jam, b: tea}
  - read: {by: bob, key: cart}
    answer: b
    claim: {read: last, stale: true}
  - say: Only tea. Rome and Lima answered first, and neither of them has the write. Only Oslo and the stand-ins have it.
    claim: {stale_reads: 1}
  - pause: 100ms
  - say: Oslo was asked as well. When its answer comes, Rome will repair itself and Lima. The hints would do that later.
    claim: {replica: rome, key: cart, holds: tea}
  - until: converged
  - read: {by: bob, key: cart}
    claim: {all: [{read: last, returns: tea+jam}, {replica: rome, key: cart, siblings: 1}]}
  - say: Now Bob reads the jam too. R + W > N guarantees an overlap only while the N replicas stay the same.
    claim: {read: last, returns: tea+jam}

expect:
  - converged: {within: 15s}
  - lost_writes: 0
  - stale_reads: 1
  - refused: 0

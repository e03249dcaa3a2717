# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Riak's defaults for a custom bucket type: three copies, a quorum for every read and write, and
# allow_mult, which keeps concurrent values as siblings. A quorum does not prevent siblings.
# Their number depends on the context, that is, on whether a client reads before it writes.

title: Siblings in Riak
about: Quorum reads and writes still leave two values, because a write replaces only what its client has read.
system: riak
cluster: {replicas: [oslo, lima, rome]}

network: {latency: 300ms}

clients:
  - {name: alice, at: oslo}
  - {name: bob, at: lima}
  - {name: carol, at: rome}

data: {cart: tea}
seed: 23
keys: [cart]
saved: {version: "0.2.0", at_end: {reads: 0, stale_reads: 0, writes: 0, lost_writes: 0, refused: 3, timed_out: 2, converged: true}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 34193633ns, step: 0, read: {by: alice, at: oslo, key: cart}}
  - {at: 291658242ns, step: 1, delete: {by: alice, at: oslo, key: cart}}
  - {at: 334193633ns, step: 3, stop: oslo}
  - {at: 334193633ns, step: 4, write: {by: alice, at: oslo, key: cart, value: "tea+jam"}}
  - {at: 335193633ns, step: 6, write: {by: alice, at: oslo, key: cart, value: "tea+jam"}}
  - {at: 336193633ns, step: 7, write: {by: alice, at: oslo, key: cart, value: "tea+jam"}}
  - {at: 336193633ns, step: 8, set: {latency_percent: 150}}
  - {at: 337193633ns, step: 9, restart: oslo}
  - {at: 591658242ns, step: 11, partition: {around: oslo}}
  - {at: 591658242ns, step: 12, note: the session was saved here}

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Cassandra keeps a hint for a replica that is down - for three hours. What is written after that is not kept for it.
# (cassandra.yaml: max_hint_window 3h; manual, Hints.)

title: Hints, and the end of their window
about: A replica is down for four hours. The first write comes back to it, the later one does not.
seed: 36
system: cassandra

network: {latency: 20ms}

clients:
  - {name: alice, at: a}
  - {name: carol, at: c}

data: {x: 1, y: 1}

script:
  - crash: c
  - pause: 1h
  - write: {by: alice, key: x, value: 2}
  - pause: 1s
  - say: c has been down for an hour. Alice writes x, and a keeps a hint for c.
    claim: {all: [{replica: b, key: x, holds: 2}, {replica: c, key: x, holds: 1}, {refused: 0}]}
  - pause: 150min
  - write: {by: alice, key: y, value: 2}
  - pause: 1s
  - say: Three and a half hours. Alice writes y. The window is over, and no hint is kept any more.
    claim: {all: [{replica: b, key: y, holds: 2}, {refused: 0}]}
  - pause: 30min
  - restart: c
  - until: {replica: c, key: x, holds: 2}
  - say: After four hours c is back. a hands over what it kept - x.
    claim: {replica: c, key: x, holds: 2}
  - predict: Carol reads y at c, at level ONE. What does she get?
    choices: {a: 2, b: 1}
  - read: {by: carol, key: y}
    answer: b
    claim: {all: [{read: last, stale: true}, {replica: c, key: y, holds: 1}]}
  - say: The old one. Nothing is on its way that would change it. It takes a repair, or a read that compares.
  - repair: all
  - until: converged
  - read: {by: carol, key: y}
    claim: {read: last, returns: 2}
  - say: Hints bridge short failures. Longer ones are for repair.

expect:
  - converged
  - stale_reads: 1
  - lost_writes: 0

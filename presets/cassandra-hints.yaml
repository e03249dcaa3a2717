# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Cassandra stores hints for a replica during the first three
# hours that it is down. Later writes get no hint.

title: Cassandra's hints, and the end of their window
about: A replica is down for four hours. It later receives the first write as a hint, but not the second one.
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
  - say: After three and a half hours Alice writes y. The hint window is over, so no hint is stored.
    claim: {all: [{replica: b, key: y, holds: 2}, {refused: 0}]}
  - pause: 30min
  - restart: c
  - until: {replica: c, key: x, holds: 2}
  - say: After four hours c is back, and a delivers its hint for x.
    claim: {replica: c, key: x, holds: 2}
  - predict: Carol reads y at c, at level ONE. What does she get?
    choices: {a: 2, b: 1}
  - read: {by: carol, key: y}
    answer: b
    claim: {all: [{read: last, stale: true}, {replica: c, key: y, holds: 1}]}
  - say: The old value. No message in flight will change it. Only a repair, or a read that compares replicas, will.
  - repair: all
  - until: converged
  - read: {by: carol, key: y}
    claim: {read: last, returns: 2}
  - say: Hints cover short failures. Longer ones need a repair.

expect:
  - converged
  - stale_reads: 1
  - lost_writes: 0

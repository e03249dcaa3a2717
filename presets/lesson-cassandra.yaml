# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson cassandra`: a machine is away for an hour.
# (Cassandra manual, "Hints".)

title: "Real systems: Cassandra"
about: A replica is away for an hour while writes go on. It returns, and is asked at once.
lesson:
  minutes: 3
  predict: what a Cassandra node answers right after a restart, and how it catches up
  terms: [hint]
  rule: After a restart, a Cassandra node answers at once, even if it has missed writes. Hints, reads and repairs bring it up to date later.
  goal:
    say: Let Cassandra answer with the old order.
    actions: 2
    reached: {read: last, stale: true}
    hints:
      - One answer is enough here. Who has not received the order yet?
      - Order in Oslo (1, w), and ask Rome at once (3, r).
    solution: [write: {by: ann, key: order, value: tea}, read: {by: ben, key: order}]

system: cassandra
cluster: {replicas: [oslo, lima, rome]}
network: {latency: 20ms}
clients: [{name: ann, at: oslo}, {name: ben, at: rome}]
data: {order: none}

script:
  - crash: rome
  - pause: 1h
  - write: {by: ann, key: order, value: tea, level: quorum}
  - pause: 1s
  - say: Rome has been off for an hour. Ann orders tea, at QUORUM for this one write. Oslo keeps a note for Rome, called a hint.
    claim: {all: [{replica: lima, key: order, holds: tea}, {replica: rome, key: order, holds: none}]}
  - restart: rome
  - pause: 1s
  - predict: Rome is back, and Ben asks it a second later. One answer is enough for him. What does he get?
    choices: {a: none, b: tea, c: an error}
    note: Most say b, because a node surely catches up before it serves. Ask who would answer until then.
  - read: {by: ben, key: order, level: one}
    answer: a
  - say: The old answer. Rome answers before it has caught up. Oslo thinks that Rome is still down, so it has not sent the hint.
    claim: {read: last, stale: true}
  - until: {replica: rome, key: order, holds: tea}
  - pause: 100ms
  - say: Many seconds later, Oslo has sent the hint, and Rome has the tea. At QUORUM, Ben would have seen the tea at once.
    claim: {replica: rome, key: order, holds: tea}

expect: [{lost_writes: 0}]

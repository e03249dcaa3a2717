# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson cassandra`: a machine is away for an hour.
# (Cassandra manual, "Hints".)

title: "Real systems: Cassandra"
about: A replica is away for an hour while writes go on. It returns, and is asked at once.
lesson:
  minutes: 3
  predict: what a Cassandra node answers right after a restart, and how it catches up
  terms: [node, hint, read repair]
  rule: After a restart, a Cassandra node answers at once, even if it has missed writes. Hints, repairs and reads that ask several nodes bring it up to date later.
  problems: [cassandra]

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
  - say: Cassandra calls a machine a node. The node Rome has been off for an hour. Ann orders tea at QUORUM.
    claim: {all: [{replica: lima, key: order, holds: tea}, {replica: rome, key: order, holds: none}]}
  - say: Oslo keeps the write as a hint, to hand it to Rome later. This is hinted handoff. It covers only the first 3 hours of an outage.
    claim: {replica: rome, key: order, lacks: tea}
  - predict: Rome will come back, which the others notice only after some seconds. One second after its start, Ben reads there at ONE. What does he get?
    choices: {a: none, b: tea}
    note: Most say b, because a node surely catches up before it serves. Ask who would answer until then.
  - restart: rome
  - pause: 1s
  - read: {by: ben, key: order, level: one}
    answer: a
  - say: The old answer. Rome answers before it has caught up. Oslo thinks that Rome is still down, so it has not sent the hint.
    claim: {read: last, stale: true}
  - until: {replica: rome, key: order, holds: tea}
  - pause: 100ms
  - say: Many seconds later, the hint has brought Rome the tea. A read at QUORUM would have found it at once and copied it to Rome, a read repair.
    claim: {replica: rome, key: order, holds: tea}

expect: [{lost_writes: 0}]

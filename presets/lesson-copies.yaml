# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson copies`: what another copy is good for, and what it costs.

title: How many copies?
about: Four copies of a balance, and machines that fail. What is one more copy good for?
lesson:
  minutes: 5
  predict: how many machines may fail before a majority is gone, and how many copies lack a write right after its OK
  terms: [quorum, refused, level]
  rule: A quorum is more than half of the copies. At QUORUM, 3 copies survive one loss, 5 survive two, and 4 still only one. Each further copy is one more that may lag.
  problems: [copies]
  goal:
    say: Make a write fail although all four machines are up.
    actions: 2
    reached: {all: [{write: last, outcome: error}, {timed_out: 1}]}
    hints:
      - Three of four must acknowledge. What if one replica cannot reach the others?
      - Cut off Bern (1, p), write there (w), and let time run (Space).
    solution: [isolate: bern, write: {key: balance, value: 150}]

cluster:
  replicas: [bern, cork, lima, rome]
  replication: {leaderless: {n: 4, write: quorum, read: quorum, timeout: 1s}}
network: {latency: 100ms}
clients: [{name: ann, at: bern}, {name: ben, at: cork}]
data: {balance: 100}

script:
  - say: Four copies of a balance. More than half must acknowledge a write or answer a read. Such a majority, here three, is a quorum.
    claim: {replica: bern, key: balance, holds: 100}
  - crash: rome
  - write: {by: ann, key: balance, value: 150}
  - pause: 1s
  - say: One machine has failed. The three others acknowledge a write of 150.
    claim: {all: [{replica: lima, key: balance, holds: 150}, {write: last, outcome: ok}]}
  - crash: lima
  - predict: A second machine fails. Ben asks for the balance. What does he get?
    choices: {a: 100, b: 150, c: an error}
    note: Many say b, because two machines hold it. Let them count how many are more than half of four.
  - read: {by: ben, key: balance}
    answer: c
  - say: An error, although two healthy machines hold 150. A quorum of four is three. Only two are up, so the read is refused at once.
    claim: {all: [{replica: bern, key: balance, holds: 150}, {replica: cork, key: balance, holds: 150}, {refused: 1}]}
    note: Ask how many copies survive two losses. The usual answer is four. It takes five, so that three are left.
  - set: {read: one}
  - read: {by: ben, key: balance}
  - say: "The level is the number of copies that must answer: ONE, QUORUM or ALL. At ONE, Ben gets 150."
    claim: {read: last, returns: 150}
  - set: {write: all}
  - write: {by: ann, key: balance, value: 160}
  - say: At ALL, Ann is refused. If each machine is up 90 % of the time, independently, ALL works 0.9^4 = 66 % of it, and ONE 1 - 0.1^4 = 99.99 %.
    claim: {refused: 2}
  - restart: lima
  - restart: rome
  - repair: all
  - until: converged
  - set: {write: one}
  - predict: All four are back and repaired. Ann will write 175 at level ONE. How many copies lack it when she gets her OK?
    choices: {a: none, b: one, c: three}
    note: Many expect that more copies make fresher data. At level ONE it is the other way round.
  - write: {by: ann, key: balance, value: 175}
  - judge:
      a: converged
      b: {replica: cork, key: balance, holds: 175}
      c: {all: [{write: last, outcome: ok}, {replica: lima, key: balance, lacks: 175}, {replica: rome, key: balance, lacks: 175}]}
    answer: c
  - say: Three. Right after the OK, only Bern has 175. With more copies, more are behind.
    claim:
      all:
        - {replica: bern, key: balance, holds: 175}
        - {replica: cork, key: balance, holds: 150}
        - {replica: lima, key: balance, holds: 150}
        - {replica: rome, key: balance, holds: 150}

expect: [{refused: 2}]

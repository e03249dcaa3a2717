# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson dynamo`: two of three copies are away.
# (DeCandia et al. 2007, §4.6, "sloppy quorum".)

title: "Real systems: Dynamo"
about: Two of three copies are away, and others stand in for them. Does R + W > N still hold?
lesson:
  minutes: 3
  predict: whether R + W > N still holds where healthy neighbours stand in for failed replicas
  terms: [stand-in]
  rule: With stand-ins, a quorum read can miss a confirmed write. R + W > N promises an overlap only while the N are always the same machines.
  goal:
    say: Let a read at QUORUM miss a confirmed order.
    actions: 6
    reached: {read: last, stale: true}
    hints:
      - Who keeps the order while Rome and Lima are down?
      - Crash Rome and Lima (c), order in Oslo (w), and run (Space) until the OK. Restart both (C), and read in Rome at once (r).
    solution:
      [crash: rome, crash: lima, write: {by: ann, key: order, value: tea}, pause: 1500ms, restart: rome, restart: lima, read: {by: ben, key: order}]

system: dynamo
cluster:
  replicas: [rome, lima, bern, cork, oslo]
  replication: {leaderless: {anti_entropy: off}}
network:
  latency: 400ms
  links: [{between: [rome, lima], latency: 50ms}]
clients: [{name: ann, at: oslo}, {name: ben, at: rome}]
data: {order: none}

script:
  - crash: rome
  - crash: lima
  - write: {by: ann, key: order, value: tea}
  - pause: 1500ms
  - say: The order lives in Oslo, Rome and Lima; two must confirm. Rome and Lima have failed. Bern and Cork stand in, and Ann gets an OK.
    claim: {all: [{replica: oslo, key: order, holds: tea}, {refused: 0}]}
  - predict: Rome and Lima will come back. At once Ben asks Rome, and waits for two of three. What does he get?
    choices: {a: tea, b: an error, c: none}
    note: Most say a, because 2 + 2 is more than 3. Ask which three machines that sum is about.
  - restart: rome
  - restart: lima
  - read: {by: ben, key: order}
    answer: c
  - say: Ben finds nothing, although R + W > N (2 + 2 > 3). Rome and Lima answered first, and neither has the tea.
    claim: {all: [{read: last, returns: none}, {read: last, stale: true}]}
  - say: Oslo and the stand-in Bern confirmed the write, so no replica is in both groups. A stand-in only keeps a hint.
    claim: {all: [{replica: oslo, key: order, holds: tea}, {replica: rome, key: order, lacks: tea}, {replica: lima, key: order, lacks: tea}]}
  - until: converged
  - say: Oslo's answer comes later and repairs them. Nothing was lost, it was only missed.
    claim: {all: [{replica: rome, key: order, holds: tea}, {replica: lima, key: order, holds: tea}]}

expect: [converged, {lost_writes: 0}]

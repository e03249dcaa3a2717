# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson dynamo`: two of three copies are away.
# (DeCandia et al. 2007, §4.6, "sloppy quorum".)

title: "Real systems: Dynamo"
about: Two of three copies are away, and others stand in for them. Does R + W > N still hold?
lesson:
  minutes: 3
  predict: whether R + W > N still holds where healthy neighbours stand in for failed replicas
  terms: [sloppy quorum]
  rule: With a sloppy quorum, a read can miss an acknowledged write. R + W > N promises an overlap only while the N are always the same machines.
  problems: [dynamo]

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
  - say: Ann orders tea. Her order belongs on Oslo, Rome and Lima, and two must acknowledge it. But Rome and Lima have failed.
    claim: {replica: rome, key: order, lacks: tea}
  - say: Bern and Cork stand in for them, so Ann gets her OK. A quorum that counts such stand-ins is a sloppy quorum.
    claim: {all: [{replica: oslo, key: order, holds: tea}, {refused: 0}]}
  - predict: Rome and Lima will come back. At once Ben asks Rome, and waits for two of three. What does he get?
    choices: {a: none, b: tea}
    note: Most say b, because 2 + 2 is more than 3. Ask which three machines that sum is about.
  - restart: rome
  - restart: lima
  - read: {by: ben, key: order}
    answer: a
  - say: Ben finds nothing, although R + W > N (2 + 2 > 3). Rome and Lima answered first, and neither has the tea.
    claim: {all: [{read: last, returns: none}, {read: last, stale: true}]}
  - say: Oslo and the stand-in Bern acknowledged the write, so no replica is in both groups. A stand-in only keeps a hint.
    claim: {all: [{replica: oslo, key: order, holds: tea}, {replica: rome, key: order, lacks: tea}, {replica: lima, key: order, lacks: tea}]}
  - until: converged
  - say: Oslo's answer comes later, and the coordinator Rome passes its tea on to the stale replicas. That is a read repair. Nothing was lost.
    claim: {all: [{replica: rome, key: order, holds: tea}, {replica: lima, key: order, holds: tea}]}

expect: [converged, {lost_writes: 0}]

# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson replicas`: a write must reach every replica, and a missed write needs a repair.

title: One write, many replicas
about: Ann changes her favorite color. When does each replica get the new value, and what happens if a message is lost?
lesson:
  minutes: 5
  predict: which replicas have a write right after its OK, and what happens to a replica that missed it
  terms: ["N", W, R, OK, stale, converged, eventual consistency, partition, availability, repair]
  rule: Eventual consistency means that all replicas agree in the end, provided that writes stop and every write reaches every replica. A write is sent to all N replicas, even if W = 1.
  beyond: A replica that has missed a write needs a repair. Eventual consistency sets no limit on how long the replicas take to agree.
  problems: [replicas]

cluster: {replicas: [oslo, lima, rome]}
network: {latency: 500ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
data: {color: blue}

script:
  - say: Ann's favorite color, blue, is stored on N = 3 replicas. A read waits for the answer of R replicas, and here R = 1.
    claim: {replica: oslo, key: color, holds: blue}
  - write: {by: ann, key: color, value: green}
  - say: Ann writes green. Her OK comes once W replicas have acknowledged that they store it. Here W = 1.
    claim: {replica: oslo, key: color, holds: green}
  - predict: Ann has got her OK for green. Immediately afterwards, Ben reads the color in Lima. What does he get?
    choices: {a: green, b: blue, c: an error}
    note: Many students choose a, because Oslo has returned OK. Ask what Oslo knew about Lima at that moment.
  - read: {by: ben, key: color}
    answer: b
  - say: "Ben gets blue, the old color. This is called a stale read. Nothing is broken: Lima simply has not received the write yet."
    claim: {read: last, stale: true}
  - until: converged
  - say: Half a second later, all three replicas have green, so they have converged. Only one had to acknowledge the write, but it was sent to all.
    claim: {all: [{replica: lima, key: color, holds: green}, {replica: rome, key: color, holds: green}]}
    note: Many students believe that W = 1 means one copy. W is the number of replicas that must acknowledge a write, not the number that receive it.
  - say: This is eventual consistency. Replicas may differ for a while, but they agree in the end if writes stop and each one reaches every replica.
    claim: {all: [converged, {stale_reads: 1}]}
  - isolate: rome
  - write: {by: ann, key: color, value: red}
  - pause: 1s
  - say: A partition cuts Rome off. Both sides stay available, which means that they answer. Ann writes red, and the message to Rome is dropped.
    claim: {all: [{replica: lima, key: color, holds: red}, {replica: rome, key: color, holds: green}]}
  - heal: rome
  - predict: The partition is over. There are no more writes, and this store sends each write only once. What does Cleo read in Rome a day later?
    choices: {a: red, b: green}
    note: Most students choose a, because "eventually" suggests that waiting is enough. Ask who would send red to Rome, and when.
  - pause: 1d
  - read: {by: cleo, key: color}
    answer: b
  - say: Cleo still reads the stale green. This store never resends the message, and it does not compare the replicas with each other.
    claim: {all: [{replica: rome, key: color, holds: green}, {replica: oslo, key: color, holds: red}, {read: last, stale: true}]}
  - repair: all
  - until: converged
  - say: A repair compares the replicas and copies red to Rome. Most stores detect and resend missed writes automatically.
    claim: {replica: rome, key: color, holds: red}

expect: [converged, {lost_writes: 0}]

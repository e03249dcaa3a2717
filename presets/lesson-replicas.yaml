# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson replicas`: a write must reach every replica, and a missed write needs a repair.

title: One write, many replicas
about: Ann changes her favorite color. Who has it when, and what if a message is lost?
lesson:
  minutes: 5
  predict: where a write is right after its OK, and what becomes of a replica that missed it
  terms: [version, "N", W, R, OK, stale, converged, eventual consistency, partition, repair]
  rule: "Eventual consistency: if writes stop and each reaches every replica, all agree in the end. A write is sent to all N replicas, even if W = 1."
  beyond: A replica that has missed a write needs a repair. Nothing says how long it takes until all replicas agree.
  problems: [replicas]

cluster: {replicas: [oslo, lima, rome]}
network: {latency: 500ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
data: {color: blue}

script:
  - say: N = 3 replicas hold Ann's favorite color, blue. Each write of a key makes a new version, and blue is version 1.
    claim: {replica: oslo, key: color, holds: blue}
  - say: A replica acknowledges a write when it has taken it. The client gets its OK once W = 1 replica has done so. A read asks R = 1 replica.
    claim: {replica: rome, key: color, holds: blue}
  - write: {by: ann, key: color, value: green}
  - predict: Ann writes green in Oslo and gets an OK. At once Ben asks Lima. What does he get?
    choices: {a: green, b: blue, c: an error}
    note: Many say a, because Oslo has said OK. Ask what that OK can know of Lima.
  - read: {by: ben, key: color}
    answer: b
  - say: Blue, the old color. That is a stale read. Nothing is broken, but Lima has not received the write yet.
    claim: {read: last, stale: true}
  - until: converged
  - say: Half a second later all three hold green, so they have converged. Only one had to acknowledge the write, but it was sent to all.
    claim: {all: [{replica: lima, key: color, holds: green}, {replica: rome, key: color, holds: green}]}
    note: Many believe that W = 1 means one copy. It says how many acknowledge, and never how many get it.
  - say: That is eventual consistency. Replicas may differ for a while, but if writes stop and each reaches every replica, all agree in the end.
    claim: {all: [converged, {stale_reads: 1}]}
  - isolate: rome
  - write: {by: ann, key: color, value: red}
  - pause: 2s
  - say: "A partition cuts Rome off: no message gets through. Ann writes red, and the message to Rome is lost."
    claim: {all: [{replica: lima, key: color, holds: red}, {replica: rome, key: color, holds: green}]}
  - heal: rome
  - predict: The partition is over. Nobody writes any more, and this store sends each write only once. What does Cleo read in Rome a day later?
    choices: {a: red, b: green}
    note: Most say a. "Eventually" sounds as if time did the work. Ask who would do it, and when.
  - pause: 1d
  - read: {by: cleo, key: color}
    answer: b
  - say: Still green. Nobody sends the message again, and nobody compares what the replicas hold.
    claim: {all: [{replica: rome, key: color, holds: green}, {replica: oslo, key: color, holds: red}]}
  - repair: all
  - until: converged
  - say: A repair compares them, and Rome has red. Eventual consistency needs such work, and most stores do it by themselves.
    claim: {replica: rome, key: color, holds: red}

expect: [converged, {lost_writes: 0}]

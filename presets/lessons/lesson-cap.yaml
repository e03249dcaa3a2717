# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson cap`: one partition, two answers to it; then the price without one.
# (Gilbert and Lynch 2002; Abadi 2012.)

title: CAP and PACELC
about: An airline changes a gate while Perth is cut off. What can the store do, and is consistency free when the network works?
retells:
  - source: Gilbert and Lynch, Brewer's Conjecture, 2002
    place: theorem 1
    example: the CAP theorem
  - source: Abadi, Consistency Tradeoffs in Modern Distributed Database System Design, 2012
    example: PACELC
lesson:
  minutes: 7
  predict: what a store can do during a partition, and whether consistency is free at other times
  terms: [CAP, CP, availability, AP, PACELC]
  rule: During a partition, either some requests fail (CP) or reads may be stale (AP). At other times, a store either waits for other replicas or risks stale reads.
  beyond: Failing requests during a partition is not enough for C. With plain quorums, reads can still go back in time, as "Writes without an OK" shows.
  problems: [cap]

cluster:
  replicas: [oslo, bonn, perth]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 1s, anti_entropy: {every: 1s}}}
network:
  latency: 40ms
  links: [{between: [oslo, perth], latency: 140ms}, {between: [bonn, perth], latency: 140ms}]
clients: [{name: ann, at: oslo}, {name: zoe, at: perth}]
data: {gate: A1}

script:
  - isolate: perth
  - write: {by: ann, key: gate, value: B7}
  - pause: 160ms
  - say: A partition, the P in CAP, cuts Perth off. Ann changes the gate from A1 to B7, and a quorum acknowledges her write.
    claim: {all: [{write: last, outcome: ok}, {replica: bonn, key: gate, holds: B7}, {replica: perth, key: gate, holds: A1}]}
  - read: {by: zoe, key: gate}
  - say: "Zoe's read in Perth times out instead of returning the old gate. This choice, CP, aims for consistency (C): behaving like a single copy."
    claim: {all: [{read: last, by: zoe, outcome: error}, {timed_out: 1}, {stale_reads: 0}]}
  - say: In CAP, availability (A) means that every running replica serves every request. This store lacks it, even though the majority still works.
    claim: {read: last, by: zoe, outcome: error}
  - set: {write: one, read: one}
  - predict: To be available, each replica will now answer on its own. Zoe will read the gate again. What does the store give up?
    choices: {a: nothing, b: consistency, c: low latency}
    note: Some choose a, because Perth could ask the other replicas. Ask how it could do that during a partition.
  - read: {by: zoe, key: gate}
  - judge: {a: {all: [{read: last, outcome: ok}, {history: linearizable}]}, b: {not: {history: linearizable}}, c: {read: last, took: 1ms}}
    answer: b
  - say: It gives up consistency. Zoe reads A1, even though Ann has already received an OK for B7. This choice is called AP.
    claim: {all: [{read: last, returns: A1}, {read: last, stale: true}]}
  - say: Zoe got either a timeout or a stale gate. You cannot rule out partitions, and during one, a store can keep C or A, but not both.
    claim: {all: [{replica: perth, key: gate, holds: A1}, {read: last, stale: true}, {timed_out: 1}]}
    note: Somebody will say that their network never splits, so they can have both C and A. Ask what their store would do if it did split.
  - heal: all
  - until: converged
  - set: {write: all}
  - say: The partition is over. Perth still answers reads on its own. To keep it up to date, all replicas must now acknowledge each write.
    claim: {replica: perth, key: gate, holds: B7}
  - predict: A message from Oslo to Perth takes 140 ms. How long will Ann wait for the OK when she next writes in Oslo?
    choices: {a: not at all, b: 140 ms, c: 280 ms}
    note: Many choose a, because nothing is broken, or b. Ask how Oslo finds out that Perth has the write.
  - write: {by: ann, key: gate, value: C3}
  - until: {all: [{replica: perth, key: gate, holds: C3}, {write: last, took: 100ms}]}
  - judge: {a: {write: last, took: {at_most: 1ms}}, b: {write: last, took: {at_most: 140ms}}, c: {write: last, took: {at_most: 280ms}}}
    answer: c
  - say: "Every write waits 280 ms for the round trip. PACELC sums this up: in a partition (P), choose A or C; else (E), choose low latency (L) or C."
    claim: {all: [{write: last, took: {at_least: 280ms, at_most: 280ms}}, {timed_out: 1}, {stale_reads: 1}]}
  - set: {write: one, read: one}
    show: metrics
  - traffic: {level: heavy, clients: [ann, zoe], values: [D2, E5, F9]}
  - pause: 7500ms
  - isolate: perth
  - pause: 9s
  - heal: all
  - pause: 2s
  - say: Ann and Zoe now read and write all the time. At ONE, a partition means stale reads and lost writes, but no further request fails.
    claim: {all: [{stale_reads: {at_least: 20}}, {timed_out: 1}, {lost_writes: {at_least: 1}}]}
  - set: {write: quorum, read: quorum}
  - pause: 5500ms
  - isolate: perth
  - pause: 9s
  - heal: all
  - pause: 2s
  - say: At QUORUM, the same partition made requests fail instead, and the others took longer. Both choices are in this picture.
    claim: {timed_out: {at_least: 20}}

expect: [converged]

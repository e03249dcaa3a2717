# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson cap`: one partition, two answers to it; then the price without one.
# (Gilbert and Lynch 2002; Abadi 2012.)

title: CAP and PACELC
about: An airline moves a gate while Perth is cut off. What can the store do, and what does it pay on a good day?
lesson:
  minutes: 6
  predict: what a store can do while a partition lasts, and what it pays when there is none
  terms: [CAP, CP, availability, AP, PACELC]
  rule: During a partition, one side must refuse (CP), or reads may be stale (AP). Without one, wait for the others, or answer sooner with what may be old.
  beyond: Refusing alone is not enough for C. With plain quorums a read can still go back, as "Writes without an OK" shows.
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
  - read: {by: ann, key: gate}
  - say: A partition cuts Perth off. That is the P of CAP. Ann moves the gate from A1 to B7, and a quorum acknowledges it.
    claim: {all: [{write: last, outcome: ok}, {replica: bonn, key: gate, holds: B7}, {replica: perth, key: gate, holds: A1}]}
  - read: {by: zoe, key: gate}
  - say: "Perth is up, but gives Zoe no answer rather than the old gate. The aim is consistency (C): answers as if from one copy. That is CP."
    claim: {all: [{read: last, by: zoe, outcome: error}, {history: linearizable}]}
  - say: Availability (A) means that every replica that is up serves every read and write. This store lacks it, although the majority works on.
    claim: {read: last, by: zoe, outcome: error}
  - set: {write: one, read: one}
  - predict: From now on each replica will answer alone, for the sake of availability. Zoe will ask again. What does the store give up?
    choices: {a: nothing, b: consistency, c: low latency}
    note: Some say a, because Perth could ask the others. Ask how, during a partition.
  - read: {by: zoe, key: gate}
  - judge: {a: {all: [{read: last, outcome: ok}, {history: linearizable}]}, b: {not: {history: linearizable}}, c: {read: last, took: 1ms}}
    answer: b
  - say: Consistency. Zoe reads A1, although Ann has received an OK for B7. This choice is AP.
    claim: {all: [{read: last, returns: A1}, {read: last, stale: true}]}
  - say: Nobody chooses whether partitions happen. While one lasts, a store can keep C or A, but not both.
    claim: {replica: perth, key: gate, holds: A1}
    note: Somebody will say that their network does not split, so that they choose C and A. Ask what their store does when it splits.
  - heal: all
  - until: converged
  - set: {write: all}
  - say: The partition is over. We want Perth to answer reads alone, and never with old data. So now all three replicas must acknowledge each write.
    claim: {replica: perth, key: gate, holds: B7}
  - predict: Perth is 140 ms from Oslo. How long does Ann wait for the OK of her next write?
    choices: {a: not at all, b: 140 ms, c: 280 ms}
    note: Many say a, since nothing is broken, or b. Ask how Oslo learns that Perth has it.
  - write: {by: ann, key: gate, value: C3}
  - until: {all: [{replica: perth, key: gate, holds: C3}, {write: last, took: 100ms}]}
  - judge: {a: {write: last, took: {at_most: 1ms}}, b: {write: last, took: {at_most: 140ms}}, c: {write: last, took: {at_most: 280ms}}}
    answer: c
  - say: "280 ms, there and back, for every write. PACELC says: during a partition choose A or C. Else choose low latency or C."
    claim: {write: last, took: 280ms}

expect: [converged, {timed_out: 1}, {stale_reads: 1}]

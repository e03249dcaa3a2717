# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson monotonic`: a reader who writes nothing sees time go back (Terry et al. 1994).

title: Monotonic reads
about: Ben follows a match and reloads the score. He writes nothing. What can go wrong for him?
lesson:
  minutes: 3
  predict: whether a reload can show an older value than before, and what prevents that
  terms: [monotonic reads]
  rule: With monotonic reads, a session never reads an older value after a newer one. Read-your-writes does not promise that.
  beyond: The value may still be old. The promise covers only what this session has already read.
  problems: [monotonic]

cluster:
  replicas: [stadium, near, far]
  replication: {leaderless: {timeout: 5s}}
network:
  latency: 100ms
  links: [{between: [stadium, far], latency: 3s}]
clients: [{name: ann, at: stadium}, {name: ben, at: near, guarantees: [read_your_writes], by: token, when_unable: wait}]
data: {goals: 0}

script:
  - say: Ann reports a match from the stadium. Ben only reads, and the store promises him read-your-writes.
    claim: {replica: stadium, key: goals, holds: 0}
  - write: {by: ann, key: goals, value: 1}
  - pause: 200ms
  - read: {by: ben, key: goals}
  - predict: Ann reports a goal, and Ben reads 1. He reloads, and a replica far away answers. What does he see?
    choices: {a: 0, b: 1}
    note: Many say b, because of the promise. Ask what Ben has written.
  - read: {by: ben, at: far, key: goals}
    answer: a
  - say: 0, after he saw 1. Read-your-writes does not help, because Ben wrote nothing. The promise never to go back is called monotonic reads.
    show: operations
    claim: {all: [{read: last, returns: 0}, {violated: monotonic_reads, by: ben}]}
  - until: converged
    show: replicas
  - set: {client: ben, guarantees: [monotonic_reads], by: token, when_unable: wait}
  - write: {by: ann, key: goals, value: 2}
  - read: {by: ben, key: goals}
  - say: Now his token says what he has seen. Ann reports a second goal, and Ben still reads 1. That is stale, but no step back.
    claim: {all: [{read: last, returns: 1}, {read: last, stale: true}]}
  - pause: 200ms
  - read: {by: ben, key: goals}
  - say: A moment later he reads 2. The far replica still holds 1.
    claim: {all: [{read: last, returns: 2}, {replica: far, key: goals, holds: 1}]}
  - read: {by: ben, at: far, key: goals}
  - say: He asks the far replica again. It waits until it has the second goal, and answers 2.
    claim: {all: [{read: last, returns: 2}, {read: last, took: 2s}]}

expect: [converged]

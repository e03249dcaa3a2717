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
data: {points: 0}

script:
  - say: Ann reports a match from the stadium. Ben only reads, and the store promises him read-your-writes.
    claim: {replica: stadium, key: points, holds: 0}
  - write: {by: ann, key: points, value: 10}
  - pause: 200ms
  - read: {by: ben, key: points}
  - predict: Ann reports 10 points, and Ben reads 10. He reloads, and a replica far away answers. What does he see?
    choices: {a: 0, b: 10}
    note: Many say b, because of the promise. Ask what Ben has written.
  - read: {by: ben, at: far, key: points}
    answer: a
  - say: 0, after he saw 10. Read-your-writes does not help, because Ben wrote nothing. The promise never to go back is called monotonic reads.
    show: operations
    claim: {all: [{read: last, returns: 0}, {violated: monotonic_reads, by: ben}]}
  - until: converged
    show: replicas
  - set: {client: ben, guarantees: [monotonic_reads], by: token, when_unable: wait}
  - write: {by: ann, key: points, value: 20}
  - read: {by: ben, key: points}
  - say: Now his token says what he has seen. Ann reports 20 points, and Ben still reads 10. That is stale, but no step back.
    claim: {all: [{read: last, returns: 10}, {read: last, stale: true}]}
  - pause: 200ms
  - read: {by: ben, key: points}
  - say: A moment later he reads 20. The far replica still holds 10.
    claim: {all: [{read: last, returns: 20}, {replica: far, key: points, holds: 10}]}
  - read: {by: ben, at: far, key: points}
  - say: He asks the far replica again. It waits until it has the 20, and then answers.
    claim: {all: [{read: last, returns: 20}, {read: last, took: 2s}]}

expect: [converged]

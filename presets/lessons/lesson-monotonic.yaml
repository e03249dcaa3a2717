# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson monotonic`: a reader who writes nothing sees time go back (Terry et al. 1994).

title: Monotonic reads
about: Ben follows a match by reloading the score, and never writes anything. What can a reload show?
retells:
  - source: Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994
    example: monotonic reads
  - source: van Steen and Tanenbaum, Distributed Systems
    place: chapter 7
    example: monotonic reads
    differs: It tells another story.
lesson:
  minutes: 3
  predict: whether read-your-writes keeps a reload from showing an older value
  terms: [monotonic reads]
  rule: With monotonic reads, a session never reads an older value after a newer one. Read-your-writes does not guarantee this.
  beyond: The value may still be stale, because the guarantee covers only what this session has already read.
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
  - say: Ann reports the score of a match from the stadium. Ben only reads, and the store guarantees him read-your-writes.
    claim: {replica: stadium, key: points, holds: 0}
  - write: {by: ann, key: points, value: 10}
  - pause: 200ms
  - read: {by: ben, key: points}
  - predict: Ann reports 10 points, and Ben reads 10. When he reloads, his request will go to a distant replica. What will he see?
    choices: {a: 0, b: 10}
    note: Many choose b, because of the guarantee. Ask what Ben has written.
  - read: {by: ben, at: far, key: points}
    answer: a
  - say: Ben's score goes back to 0. Read-your-writes does not help, as he wrote nothing. The guarantee that reads never go back is monotonic reads.
    show: operations
    claim: {all: [{read: last, returns: 0}, {violated: monotonic_reads, by: ben}]}
  - until: converged
    show: replicas
  - set: {client: ben, guarantees: [monotonic_reads], by: token, when_unable: wait}
  - write: {by: ann, key: points, value: 20}
  - read: {by: ben, key: points}
  - say: Ann reports 20 points, and Ben reads a stale 10. His token now records what he has read, so his reads may be stale but never go back.
    claim: {all: [{read: last, returns: 10}, {read: last, stale: true}]}
  - pause: 200ms
  - read: {by: ben, key: points}
  - say: A moment later, Ben reads 20. The distant replica still holds 10.
    claim: {all: [{read: last, returns: 20}, {replica: far, key: points, holds: 10}]}
  - read: {by: ben, at: far, key: points}
  - say: Ben reads from the distant replica again. This time, the replica waits until it has received the 20 before it answers.
    claim: {all: [{read: last, returns: 20}, {read: last, took: 2s}]}

expect: [converged]

title: The ticket and the election
about: >-
  Ann books a seat again, now in MongoDB with w: majority. The primary oslo confirms only when two of the three machines have the ticket.
  After 3 seconds without a primary, the machines elect a new one. The winner needs two votes.
system: mongodb
play:
  goal: Ann's ticket is confirmed. Make the story end with a primary that does not have it.
  reached:
    all:
      - {write: last, by: ann, outcome: ok}
      - any:
          - all: [{primary: oslo}, {replica: oslo, key: seat, lacks: Ann}]
          - all: [{primary: lima}, {replica: lima, key: seat, lacks: Ann}]
          - all: [{primary: rome}, {replica: rome, key: seat, lacks: Ann}]
  moves: 2
  least: never
  turns: [story, data, timers]
  allow: [{do: partition, for: 8s}, {do: crash, at: [oslo, lima], for: 8s}]
  hints:
    - Keep the ticket from rome, and remove oslo. Who wins the election?
    - A machine never votes for one whose log is behind its own.
    - Some goals are impossible. When the story is over, you can say so.
  debrief: |
    A confirmed ticket is on two machines, and a new primary needs two votes, so at least one of its voters has the ticket.
    That voter rejects any candidate whose log is behind its own, so a machine without the ticket cannot win. Raft has the same rule.
    The search proves this only for these moves and this story. It did not try losing a disk, or an operator who forces a promotion.
  never_promised: that a write gets an answer, or that a write without an answer survives.
cluster:
  replicas: [oslo, lima, rome]
  replication:
    primary: {election: {timeout: 3s}, ack_every: 1s}
network:
  latency: 100ms
  links: [{between: [oslo, rome], latency: 400ms}]
clients: [{name: ann, at: oslo}]
data: {seat: free}
script:
  - pause: 1s
  - write: {by: ann, key: seat, value: Ann}
  - pause: 20s
  - read: {by: ann, key: seat}
expect: [{read: last, returns: Ann}]

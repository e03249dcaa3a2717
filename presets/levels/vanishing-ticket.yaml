title: The vanishing ticket
about: >-
  Ann books the last seat. oslo is the machine in charge (the primary). It confirms immediately, and then sends copies to lima and rome.
  If they hear nothing from oslo for 3 seconds, they elect lima to take charge. Later, Ann checks her seat.
play:
  goal: Ann's ticket is confirmed. Make it vanish, so that all three machines say that the seat is free.
  reached:
    all:
      - {write: last, by: ann, outcome: ok}
      - {replica: oslo, key: seat, holds: free}
      - {replica: lima, key: seat, holds: free}
      - {replica: rome, key: seat, holds: free}
  moves: 1
  least: 1
  allow: [{do: partition, for: 6s, say: "Cut {} off from the others for 6s"}]
  hints:
    - A machine that comes back undoes every change that the machine in charge does not have.
    - Cut oslo off before any copy of the ticket has arrived.
  debrief: |
    oslo confirmed the ticket while no other machine had it. Your cut in the network (a partition) stopped the copies.
    lima heard nothing from oslo, so it took charge (a failover) without knowing about the ticket.
    When oslo came back, it undid the booking to match lima (a rollback). Now no machine has the ticket. This is called a lost write.
  never_promised: that a confirmed change survives when another machine takes charge.
  cures:
    - {say: Let another machine take charge after only 2 seconds, set: [cluster.replication.primary.election.timeout=2s]}
    - say: Confirm only when a second machine has the ticket
      set: [cluster.replication.primary.acks=1]
      price: Ann still has no seat, but she was never told that she had one.
    - {say: Let Ann ask only the machine in charge, set: [cluster.replication.primary.reads_from=primary]}
cluster:
  replicas: [oslo, lima, rome]
  replication:
    primary: {priorities: {rome: 0}, election: {timeout: 3s}}
network:
  latency: 100ms
  links: [{between: [oslo, rome], latency: 200ms}]
clients: [{name: ann, at: oslo}]
data: {seat: free}
script:
  - pause: 1s
  - write: {by: ann, key: seat, value: Ann}
  - pause: 12s
  - read: {by: ann, key: seat}
expect: [{read: last, returns: Ann}]

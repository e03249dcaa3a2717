# The published examples that no preset retells. A `place` has a number only if it was verified.

- source: van Steen and Tanenbaum, Distributed Systems
  place: chapter 7
  example: histories that are causal, but not sequential
  command: 'laggard judge "A: W(x)1 / B: W(x)2 / C: R(x)1 R(x)2 / D: R(x)2 R(x)1"'
  page: exercises.md

- source: Lamport 1978; Fidge 1988; Mattern 1989; Chandy and Lamport 1985
  example: Lamport times, vector clocks and consistent cuts
  command: 'laggard judge "P: a b / Q: c d / a -> d"'
  page: clocks.md

- source: Bailis et al., Probabilistically Bounded Staleness, 2012
  example: how soon most reads are fresh
  command: 'laggard staleness --fit lnkd-disk'
  page: staleness.md

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: chapter 5
  example: a promoted follower reuses primary keys
  missing: No keys are generated.
  command: laggard mariadb-lost-order

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: chapter 5
  example: setting up a follower from a snapshot, and the formats of replication logs
  missing: No log has a format.
  command: laggard cassandra-new-node

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: figure 5-8
  example: circular, star and all-to-all topologies
  missing: No leader passes on the writes of another along a fixed route.
  command: laggard dynamodb-global

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: figure 5-9
  example: an update overtakes its insert
  missing: A write replaces the whole value, so it needs no earlier one.
  command: laggard photo-album

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: figure 5-12
  example: replicas differ for ever if the last arrival wins
  missing: No conflict policy lets the last arrival win.
  command: laggard lesson conflicts

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: figure 8-1
  example: three failures give the same silence
  missing: Only the preset. The steps `drop_request`, `crash` and `drop_answer` cause them.
  command: laggard lesson retries

- source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
  place: figure 9-1
  example: one fan sees the result, and then another does not
  missing: Only the preset.
  command: laggard lesson histories

- source: Terry et al., Bayou, 1995
  example: a booking moves to its second choice
  missing: A write carries no merge procedure.
  command: laggard siblings

- source: Cooper et al., PNUTS, 2008
  place: example 1
  example: a removed reader must not see a later post
  missing: No record has a master of its own.
  command: laggard photo-album

- source: van Steen and Tanenbaum, Distributed Systems
  example: a deposit and interest in two orders
  missing: Only values and increments are replicated, so nothing can multiply.
  command: laggard counter

- source: van Steen and Tanenbaum, Distributed Systems
  example: client-centric histories such as `W2(x1;x2)`
  missing: "`judge` does not read this notation."
  command: laggard sessions

- source: van Steen and Tanenbaum, Distributed Systems
  example: primary-backup with remote writes or local writes
  missing: No preset lets a backup forward a write, and no primary moves to its writer.
  command: laggard lesson read-replicas

- source: van Steen and Tanenbaum, Distributed Systems
  example: continuous consistency (conits), and entry consistency
  missing: No numerical bounds and no locks are modelled.
  command: laggard cosmos-levels

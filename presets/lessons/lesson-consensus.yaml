# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson consensus`: the last seat, with and without consensus.
# (Ongaro and Ousterhout 2014, §5 for the log and §8 for reads.)

title: Consensus
about: Cleo gives up her seat on a full flight. Ann and Ben book it on opposite sides of a partition. How can it be sold only once?
retells:
  - source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (Raft), 2014
    example: a majority commits a log
lesson:
  minutes: 7
  predict: who gets the last seat during a partition, and what a read returns at a leader that is cut off
  terms: [conditional write, consensus, leader, strong read]
  rule: If a majority agrees on the order of all writes, a conditional write sells a seat only once. A read that must not be stale also needs a majority.
  beyond: Each of these requests must wait for other replicas, so it fails on a side of a partition that has no majority.
  problems: [consensus]

# With this seed Oslo still leads when Ann reads. With others it may have stepped down by then.
seed: 3

# One region is one log with an elected leader. In the second run, each replica is a region of its own.
cluster:
  replicas: [oslo, lima, rome]
  replication: {multi_region: {read: strong, timeout: 1500ms, election: {timeout: 3s}}}
network: {latency: 40ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
data: {seat: Cleo}

script:
  - write: {by: cleo, key: seat, value: free}
  - pause: 1s
  - say: In consensus, the replicas elect a leader, which puts all writes in one log. Cleo's "free" is committed (●), because a majority has it.
    claim: {all: [{primary: oslo}, {replica: lima, key: seat, holds: free}, {write: last, outcome: ok}]}
  - read: {by: ann, key: seat}
  - read: {by: ben, key: seat}
  - say: Ann and Ben both see that the last seat is free. Each will book it with a conditional write, which fails if the value has changed.
    claim: {read: last, returns: free}
  - pause: 10ms
  - isolate: oslo
  - predict: A partition cuts off Oslo, the leader. The seat is still free, and Ann is about to book it in Oslo. What does she get?
    choices: {a: an OK, b: a timeout}
    note: Many students choose a, because Oslo is the leader and the condition is met. Ask what Lima and Rome might do in the meantime.
  - write: {by: ann, key: seat, value: Ann, if_version: last}
  - pause: 1600ms
  - judge: {a: {write: last, outcome: ok}, b: {write: last, outcome: error}}
    answer: b
  - say: A timeout. Oslo alone is not a majority, so it cannot commit the booking. Readers see no entries after the commit point (●) of its log.
    claim: {timed_out: 1}
  - until: {any: [{primary: lima}, {primary: rome}]}
  - pause: 200ms
  - write: {by: ben, key: seat, value: Ben, if_version: last}
  - until: {write: last, by: ben, outcome: ok}
  - say: "Lima and Rome elect a leader for term 2 and commit Ben's booking. Oslo is still cut off, and still acts as the leader of term 1."
    claim: {all: [{replica: lima, key: seat, holds: Ben}, {replica: rome, key: seat, holds: Ben}, {write: last, took: 80ms}]}
  - predict: Oslo has not heard of the election. If it answers a read by itself, with its last committed value, what does Ann get?
    choices: {a: free, b: Ann, c: Ben}
    note: Some students choose b, but Ann's booking was never committed. Ask how Oslo could learn of Ben's booking.
  - read: {by: ann, key: seat, level: eventual}
    answer: a
  - show: operations
    say: Ann reads "free", which is stale, because Ben has already booked the seat. A leader that is cut off must not answer reads by itself.
    claim: {all: [{read: last, returns: free}, {read: last, stale: true}]}
  - read: {by: ann, key: seat}
  - say: For a strong read, the leader first asks a majority to confirm that it is still the leader. Oslo is cut off, so Ann's read fails.
    show: replicas
    claim: {read: last, by: ann, outcome: error}
    note: A leader steps down after some time without a majority, but the other replicas may elect a new leader before then.
  - heal: all
  - until: converged
  - predict: The partition is over. Ann books the seat, on condition that it has not changed since before the partition. What does she get?
    choices: {a: an error, b: an OK}
    note: Some students choose b, because they expect the last write to win. Ask what the leader checks first.
  - write: {by: ann, key: seat, value: Ann, if_version: last}
  - pause: 500ms
  - judge: {a: {write: last, outcome: error}, b: {write: last, outcome: ok}}
    answer: a
  - say: It is refused, because the value has changed since Ann read it. Consensus made requests wait or fail, but the seat was sold only once.
    claim: {all: [{write: last, by: ann, outcome: error}, {replica: oslo, key: seat, holds: Ben}, {lost_writes: 0}]}
  - read: {by: ann, key: seat}
  - pause: 2s
  - compare: {set: ["cluster.replication.multi_region.regions={a: [oslo], b: [lima], c: [rome]}"], words: no consensus}
  - say: Without consensus (right), Ann and Ben both got an OK, so the seat was sold twice. Ann's booking was lost when the partition ended.
    claim: {all: [{replica: lima, key: seat, holds: Ben}, {lost_writes: 0}]}
    note: On the right, each replica checked only its own copy. The last write wins, and nobody tells Ann. Ask whether an airline would prefer errors or double bookings.

expect: [converged, {lost_writes: 0}]

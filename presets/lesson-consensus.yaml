# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson consensus`: the last seat, under a majority's log and under eventual consistency.
# (Ongaro and Ousterhout 2014, §5 for the log and §8 for reads.)

title: Consensus
about: Ann and Ben book the last seat on two sides of a partition. What does it take to sell it only once?
lesson:
  minutes: 7
  predict: who gets the last seat during a partition, and why a leader must ask a majority before it answers a read
  terms: [conditional write, consensus, leader, strong read]
  rule: If a majority orders all writes, a conditional write sells a seat only once. A read that must not be stale needs the majority too.
  beyond: Each such request waits for other replicas, and a side without a majority cannot serve it.
  problems: [consensus]

# With this seed Oslo still leads when Ann reads. With others it may have stepped down by then.
seed: 3

# One region is one log with an elected leader. In the second run, each replica is a region of its own.
cluster:
  replicas: [oslo, lima, rome]
  replication: {multi_region: {read: strong, timeout: 1500ms, election: {timeout: 3s}}}
network: {latency: 40ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
data: {seat: free}

script:
  - read: {by: ann, key: seat}
  - read: {by: ben, key: seat}
  - say: Ann and Ben both see that the last seat is free. Each will book it with a conditional write, which fails if the value has changed.
    claim: {read: last, returns: free}
  - say: An elected primary, the leader, orders all writes in one log. It commits each once a majority has it. Such agreement is called consensus.
    claim: {primary: oslo}
  - pause: 10ms
  - isolate: oslo
  - predict: A partition cuts off Oslo, the leader. Ann will book the seat there, and it is still free. What does she get?
    choices: {a: an OK, b: an error}
    note: Many say a, because Oslo leads and the condition holds. Ask what Lima and Rome may do meanwhile.
  - write: {by: ann, key: seat, value: Ann, if_version: last}
  - pause: 1600ms
  - judge: {a: {write: last, outcome: ok}, b: {write: last, outcome: error}}
    answer: b
  - say: An error. Oslo holds her booking, but one of three is no majority, so Oslo cannot commit it. No reader gets it before it is committed.
    claim: {timed_out: 1}
  - until: {any: [{primary: lima}, {primary: rome}]}
  - pause: 200ms
  - write: {by: ben, key: seat, value: Ben, if_version: last}
  - until: {write: last, by: ben, outcome: ok}
  - say: Lima and Rome are a majority, so they elect a leader for term 2. Ben books the seat, and must wait for his OK until both have the write.
    claim: {all: [{replica: lima, key: seat, holds: Ben}, {replica: rome, key: seat, holds: Ben}, {write: last, took: 80ms}]}
  - compare: {set: ["cluster.replication.multi_region.regions={a: [oslo], b: [lima], c: [rome]}"], words: eventual consistency}
  - say: Under eventual consistency, each replica is its own leader and checks only its copy. Both get an OK at once, so the seat is sold twice.
    claim: {replica: lima, key: seat, holds: Ben}
    note: After the partition the last write would win, and nobody would tell Ann. Ask which cost an airline prefers.
  - predict: Back to consensus. Oslo knows nothing of the election. Suppose that it answers alone, with its last committed value. What does Ann read?
    choices: {a: free, b: Ann, c: Ben}
    note: Some say b, but her booking was never committed. Ask how Oslo could learn of Ben's.
  - read: {by: ann, key: seat, level: eventual}
    answer: a
  - show: operations
    say: Free, because Ann's booking is not committed. But Ben has his OK. A leader that is cut off must not answer by itself.
    claim: {all: [{read: last, returns: free}, {read: last, stale: true}]}
  - read: {by: ann, key: seat}
  - say: So a leader first asks a majority whether it still leads. Ann tries such a strong read. Oslo has no majority, so she gets an error.
    show: replicas
    claim: {read: last, by: ann, outcome: error}
    note: A leader gives up after some time without a majority, but the others may elect a new one before that.
  - heal: all
  - until: converged
  - predict: The partition is over. Ann last saw the seat free, and will send her conditional write again. What does she get?
    choices: {a: an error, b: an OK}
    note: Some say b, because the last write wins. Ask what the leader checks first.
  - write: {by: ann, key: seat, value: Ann, if_version: last}
  - pause: 500ms
  - judge: {a: {write: last, outcome: error}, b: {write: last, outcome: ok}}
    answer: a
  - say: An error, because the value has changed since she read it. Consensus cost waiting and errors, but the seat was sold only once.
    claim: {all: [{write: last, by: ann, outcome: error}, {replica: oslo, key: seat, holds: Ben}, {lost_writes: 0}]}

expect: [converged, {lost_writes: 0}]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Counting on both sides of a partition. "Read, add one, write back" loses the other side's count, because the
# last write wins. A PN-counter keeps each replica's increments and decrements separately, and loses nothing.

title: A counter on both sides of a partition
about: Read, add one and write back loses increments across a partition; a counter that merges loses none.
seed: 12

cluster:
  replicas: [ams, lon, nyc]
  replication:
    leaderless: {n: 3, write: one, read: one, anti_entropy: {every: 1s, style: push_pull}}
  conflicts: last_write_wins

network: {latency: 300ms}

clients:
  - {name: alice, at: ams}
  - {name: bob, at: nyc}

key: likes

data:
  likes: {counter: 10}     # merges by itself
  tally: 10                # a plain number, read and written back

script:
  - say: Ten likes are stored twice, once as a counter and once as a plain number.
  - isolate: nyc
  - increment: {by: alice, key: likes}
  - increment: {by: bob, key: likes}
  - increment: {by: bob, key: likes}
  - decrement: {by: alice, key: likes, amount: 4}
  - say: On the counter, Alice adds 1 and subtracts 4. Bob adds 2, on the other side of a partition.
  - read: {by: alice, key: tally}
  - write: {by: alice, key: tally, value: 11}
  - write: {by: alice, key: tally, value: 7}
  - pause: 100ms
  - read: {by: bob, key: tally}
  - write: {by: bob, key: tally, value: 11}
  - write: {by: bob, key: tally, value: 12}
  - say: On the plain number they do the same, by reading it and writing the result back.
  - until: settled
    claim: {all: [{replica: ams, key: likes, holds: 7}, {replica: nyc, key: likes, holds: 12}]}
  - heal: nyc
  - until: converged
  - predict: It began at ten. Alice subtracted three in all, and Bob added two. What does the plain number say?
    choices: {a: 7, b: 9, c: 12}
  - read: {by: alice, key: tally}
    answer: c
  - say: Twelve. The last write won, and what Alice had counted is gone without an error.
  - read: {by: alice, key: likes}
    claim: {all: [{read: last, returns: 9}, {replica: nyc, key: likes, holds: 9}]}
  - say: |
      The counter says nine. Each replica keeps its own sums of what it added and what it took, and merging takes the
      larger of each.

expect:
  - {replica: lon, key: likes, holds: 9}
  - {replica: lon, key: tally, holds: 12}
  - lost_writes: 1        # of the plain number; Alice's 11 was overwritten by her own 7
  - converged: {within: 2s}

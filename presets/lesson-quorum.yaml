# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson quorum`: what R + W > N promises, what it costs, and that it still loses an addition.

title: ONE, QUORUM, ALL
about: Reads and writes that each wait for more than half. What do they promise, and what not?
lesson:
  minutes: 6
  predict: whether a read can miss an acknowledged write, and what is left when two people read, change and write
  terms: [coordinator, overlap, lost write]
  rule: If R + W > N and the N replicas stay the same, a read misses no write that had its OK before the read began. At QUORUM, a side of a partition without a majority gets no answer.
  beyond: A quorum is no lock. Of two clients that read, change and write, one can overwrite the other.
  problems: [quorum]

cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 2s}}
network:
  latency: 600ms
  links: [{between: [ams, lon], latency: 100ms}, {between: [lon, nyc], latency: 50ms}]
clients: [{name: alice, at: ams}, {name: bob, at: lon}, {name: carol, at: nyc}]
data: {balance: 100, savings: 100}

script:
  - set: {read: one}
  - say: The replica that a client asks is the coordinator. For a read it collects R answers, here only one, and returns the newest of them.
    claim: {replica: ams, key: balance, holds: 100}
  - predict: Two of the three replicas must acknowledge each write. What is the least R with which no later read can miss that write?
    choices: {a: one, b: two, c: all three}
    note: Many say c, to be safe. Let them draw the two that acknowledge, and try to avoid them.
  - write: {by: alice, key: balance, value: 150}
  - until: {write: last, outcome: ok}
  - read: {by: carol, key: balance}
  - set: {read: quorum}
  - read: {by: bob, key: balance}
  - judge: {a: {stale_reads: 0}, b: {read: last, stale: false}}
    answer: b
  - say: Two. Alice wrote 150. Carol read at ONE and got the old 100. Bob asked two replicas and got 150.
    claim: {all: [{read: last, by: carol, outcome: stale}, {read: last, returns: 150}]}
  - say: Two replicas acknowledged the write, and two answered Bob. The groups overlap in London. If R + W > N (2 + 2 > 3), they always overlap.
    claim: {all: [{read: last, returns: 150}, {replica: lon, key: balance, holds: 150}, {replica: nyc, key: balance, holds: 100}]}
  - read: {by: carol, key: balance}
  - say: Carol now reads at QUORUM too. New York still answers 100, but London's 150 is newer, so she gets 150.
    claim: {all: [{read: last, returns: 150}, {replica: nyc, key: balance, holds: 100}]}
  - pause: 2s
  - isolate: nyc
  - read: {by: carol, key: balance}
  - say: "The price: a partition cuts New York off. Carol's read needs two replicas and reaches one, so she gets no answer."
    claim: {read: last, by: carol, outcome: error}
  - heal: all
  - read: {by: alice, key: savings}
  - read: {by: bob, key: savings}
  - say: Alice and Bob both read savings of 100, at QUORUM. She wants to add 50, and he wants to add 20.
    claim: {all: [{read: last, returns: 100}, {read: last, by: bob, outcome: ok}]}
  - predict: Alice will write her sum, and a moment later Bob will write his, both at QUORUM. What are the savings afterwards?
    choices: {a: 170, b: 150, c: 120}
    note: Most say a, or expect an error for Bob. Ask what Bob sends, "add 20" or "120".
  - pause: 100ms
  - write: {by: alice, key: savings, value: 150}
  - pause: 50ms
  - write: {by: bob, key: savings, value: 120}
  - until: converged
  - read: {by: alice, key: savings}
    answer: c
  - say: 120. Alice's write succeeded, but her 50 are gone, which is a lost write. Bob's read missed nothing, because he read before she wrote.
    show: operations
    claim: {all: [{lost_writes: 1}, {stale_reads: 1}, {write: last, by: alice, outcome: ok}, {write: last, by: bob, outcome: ok}]}
  - say: A quorum does not keep others out between your read and your write. The lesson "Consensus" shows a write that fails in that case.
    claim: {lost_writes: 1}

expect: [converged, {stale_reads: 1}, {lost_writes: 1}]

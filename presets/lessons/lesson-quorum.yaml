# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson quorum`: what R + W > N promises, what it costs, and that it does not prevent a lost update.

title: ONE, QUORUM, ALL
about: A bank keeps a balance on three replicas. How many of them must a request wait for, and what does that guarantee?
lesson:
  minutes: 6
  predict: whether a read can miss an acknowledged write, and what happens when two people read, change and write the same value
  terms: [coordinator, overlap, lost update]
  rule: If R + W > N and the N replicas stay the same, a read misses no write that was acknowledged before it began. At QUORUM, requests fail on a side of a partition that has no majority.
  beyond: A quorum is not a lock. If two clients read, change and write the same value, one can overwrite the other's change.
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
  - say: Alice contacts Amsterdam, so that replica is her coordinator. For a read, it collects R answers (here only one) and returns the newest.
    claim: {replica: ams, key: balance, holds: 100}
  - predict: Two of the three replicas must acknowledge each write. What is the smallest R that guarantees that a later read sees the write?
    choices: {a: one, b: two, c: all three}
    note: Many choose c to be safe. Have them draw the two replicas that acknowledge, and then try to pick two replicas that avoid both.
  - write: {by: alice, key: balance, value: 150}
  - until: {write: last, outcome: ok}
  - read: {by: carol, key: balance}
  - set: {read: quorum}
  - read: {by: bob, key: balance}
  - judge: {a: {stale_reads: 0}, b: {read: last, stale: false}}
    answer: b
  - say: R must be two. After Alice wrote 150, Carol read at ONE and got the old 100. Bob read from two replicas and got 150.
    claim: {all: [{read: last, by: carol, outcome: stale}, {read: last, returns: 150}, {replica: nyc, key: balance, holds: 100}]}
  - say: Two replicas acknowledged the write, and two answered Bob. These groups overlap in London. They must overlap if R + W > N (2 + 2 > 3).
    claim: {all: [{read: last, returns: 150}, {replica: lon, key: balance, holds: 150}, {replica: nyc, key: balance, holds: 100}]}
  - read: {by: carol, key: balance}
  - say: Carol now reads at QUORUM too, and gets London's newer 150, not New York's 100. Will she always? Press r, then type :can a read go back.
    claim: {all: [{read: last, returns: 150}, {replica: nyc, key: balance, holds: 100}]}
  - pause: 2s
  - isolate: nyc
  - read: {by: carol, key: balance}
  - say: Quorums have a cost. When a partition cuts New York off, Carol's read reaches only one of the two replicas it needs, so it times out.
    claim: {read: last, by: carol, outcome: error}
  - heal: all
  - read: {by: alice, key: savings}
  - read: {by: bob, key: savings}
  - say: Alice and Bob both read at QUORUM that their savings are 100. Alice wants to add 50, and Bob wants to add 20.
    claim: {all: [{read: last, returns: 100}, {read: last, by: bob, outcome: ok}]}
  - predict: Alice will write her new total, and a moment later Bob will write his, both at QUORUM. What will the savings be afterwards?
    choices: {a: 170, b: 150, c: 120}
    note: Most choose a, or expect Bob to get an error. Ask whether Bob sends "add 20" or "120".
  - pause: 100ms
  - write: {by: alice, key: savings, value: 150}
  - pause: 250ms
  - write: {by: bob, key: savings, value: 120}
  - until: converged
  - read: {by: alice, key: savings}
    answer: c
  - say: The savings are 120. Bob read before Alice wrote, so his total overwrote hers and her extra 50 is gone. This is called a lost update.
    show: operations
    claim: {all: [{lost_updates: 1}, {stale_reads: 1}, {write: last, by: alice, outcome: ok}, {write: last, by: bob, outcome: ok}, {read: last, returns: 120}]}
  - say: A quorum does not stop others from writing between your read and your write. The lesson "Consensus" shows a write that detects this.
    claim: {lost_updates: 1}

expect: [converged, {stale_reads: 1}, {lost_updates: 1}, {lost_writes: 0}]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson quorum`: what R + W > N promises, what it costs, and that it still loses an addition.

title: ONE, QUORUM, ALL
about: Reads and writes that each wait for more than half. What do they promise, and what not?
lesson:
  minutes: 6
  predict: whether a read can miss a confirmed write, and what is left when two people read, change and write
  rule: On N fixed replicas, R + W > N makes reads and writes overlap. A read always asks one of the replicas that confirmed a write. At QUORUM, the smaller side of a partition gets no answer.
  beyond: A quorum is no lock. Of two clients that read, change and write, one can overwrite the other.
  goal:
    say: Lose a confirmed write, although reads and writes use QUORUM.
    actions: 2
    reached: {lost_writes: {at_least: 1}}
    hints:
      - Two people change the balance, and neither has read the other's change.
      - Write in Amsterdam (1, w) and in London (2, w), and let time run (Space).
    solution: [write: {by: alice, key: balance, value: 150}, write: {by: bob, key: balance, value: 120}]

cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 2s}}
network:
  latency: 600ms
  links: [{between: [ams, lon], latency: 100ms}, {between: [lon, nyc], latency: 50ms}]
clients: [{name: alice, at: ams}, {name: bob, at: lon}, {name: carol, at: nyc}]
data: {balance: 100, savings: 100}

script:
  - predict: Three replicas hold a balance, and two must confirm each write. How many must a read ask to be sure of it?
    choices: {a: one, b: two, c: all three}
    note: Many say c, to be safe. Let them draw the two that confirm, and try to avoid them.
  - set: {read: one}
  - write: {by: alice, key: balance, value: 150}
  - until: {write: last, outcome: ok}
  - read: {by: carol, key: balance}
  - set: {read: quorum}
  - read: {by: bob, key: balance}
  - judge: {a: {stale_reads: 0}, b: {read: last, stale: false}}
    answer: b
  - say: Two. Alice wrote 150. Carol read at ONE and got the old 100. Bob asked two replicas and got 150.
    claim: {all: [{read: last, by: carol, outcome: stale}, {read: last, returns: 150}]}
  - say: Two replicas confirmed the write, and two answered Bob. London is in both groups. If R + W > N (2 + 2 > 3), some replica always is.
    claim: {all: [{read: last, returns: 150}, {replica: lon, key: balance, holds: 150}, {replica: nyc, key: balance, holds: 100}]}
  - pause: 2s
  - compare: {set: [levels=quorum], words: QUORUM for both}
  - say: In the second run, Carol reads at QUORUM, too. She gets 150, because every such read asks at least one replica that has the write.
    claim: {stale_reads: 1}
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
  - write: {by: alice, key: savings, value: 150}
  - pause: 50ms
  - write: {by: bob, key: savings, value: 120}
  - until: converged
  - read: {by: alice, key: savings}
    answer: c
  - say: "120. Both received an OK, and Alice's 50 are lost. Bob's read missed nothing: he read before she wrote."
    claim: {all: [{lost_writes: 1}, {stale_reads: 1}, {write: last, by: alice, outcome: ok}, {write: last, by: bob, outcome: ok}]}
  - say: A quorum is no lock. To add safely, use a counter that merges, or a write that fails if the value has changed.
    claim: {lost_writes: 1}

expect: [converged, {stale_reads: 1}, {lost_writes: 1}]

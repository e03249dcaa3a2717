# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson timeouts`: quorums promise nothing about a write that is not acknowledged.

title: Writes without an OK
about: One write ends in an error, another is still in flight. What do reads at QUORUM return?
lesson:
  minutes: 4
  predict: what a timeout says about a write, and whether a read at QUORUM can go back
  terms: [timeout]
  rule: A timeout does not undo a write. Until a write is acknowledged, one read at QUORUM may return it and the next may not.
  beyond: Reads at QUORUM do not go back if each read copies its value to a quorum before it answers.
  problems: [timeouts]

cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 1s, anti_entropy: {every: 1s}}}
network:
  latency: 100ms
  links: [{between: [lon, nyc], latency: 50ms}]
clients: [{name: alice, at: ams}, {name: bob, at: lon}, {name: carol, at: nyc}]
data: {balance: 100, price: 10}

script:
  - isolate: nyc
  - write: {by: carol, key: balance, value: 200}
  - pause: 1500ms
  - say: "A partition cuts New York off. Carol writes 200 there, at QUORUM. No second replica acknowledges it in time: a timeout."
    claim: {all: [{timed_out: 1}, {replica: nyc, key: balance, holds: 200}, {replica: ams, key: balance, holds: 100}]}
  - predict: The partition will end, and the replicas will compare what they hold. What does Alice read then?
    choices: {a: 100, b: 200}
    note: "Most say a: what failed is rolled back, as in the databases that they know. Ask who would do that here."
  - heal: all
  - until: converged
  - read: {by: alice, key: balance}
    answer: b
  - say: Carol's 200. A timeout says that a write was not acknowledged. It does not say that it was undone.
    claim: {read: last, returns: 200}
  - set: {anti_entropy: off}
  - pause: 500ms
  - predict: Alice will change this price to 12. Before her OK, Carol will read 12 in Amsterdam, at QUORUM. Can Bob then read 10 at QUORUM?
    choices: {a: "yes", b: "no"}
    note: Most say b, because two quorums always share a replica. Ask whether that replica must have the write.
  - set: {latency_percent: 400}
  - write: {by: alice, key: price, value: 12}
  - set: {latency_percent: 100}
  - read: {by: carol, at: ams, key: price}
    claim: {read: last, returns: 12}
  - pause: 20ms
  - read: {by: bob, key: price}
  - judge: {a: {read: last, returns: 10}, b: {read: last, returns: 12}}
    answer: a
  - say: Yes. Alice's messages are delayed, so only Amsterdam has 12. Carol's read went to Amsterdam and London, and Bob's to London and New York.
    show: operations
    claim: {all: [{read: last, returns: 10}, {replica: ams, key: price, holds: 12}, {replica: lon, key: price, holds: 10}, {replica: nyc, key: price, holds: 10}]}
  - drop_answer: alice
  - pause: 300ms
  - read: {by: bob, key: price}
  - pause: 400ms
  - say: Now a quorum has the 12, and Bob reads it. R + W > N protects a write only from then on. But Alice's OK is lost, so she gets a timeout.
    claim: {all: [{read: last, returns: 12}, {replica: lon, key: price, holds: 12}, {replica: nyc, key: price, holds: 12}, {timed_out: 2}]}

expect: [converged, {stale_reads: 0}, {lost_writes: 0}]

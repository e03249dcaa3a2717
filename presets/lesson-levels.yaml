# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson levels`: the weakest level that is good enough for likes, a cart and a balance, and its price.

title: Choose a level
about: A shop keeps likes, a cart and a balance. Which level does each need, and what does that level cost?
lesson:
  minutes: 6
  predict: which level is good enough for a kind of data, and its price in time, errors or stale reads
  rule: Use ONE if stale reads do no harm and concurrent writes merge. QUORUM is slower, and fails on a side of a partition that has no majority.
  beyond: No level makes "read, change, write" safe. A balance also needs a conditional write.
  problems: [levels]

key: likes
cluster:
  replicas: [oslo, bonn, perth]
  replication: {leaderless: {write: one, read: one, timeout: 1s, anti_entropy: {every: 1s}}}
network:
  latency: 40ms
  links: [{between: [oslo, perth], latency: 140ms}, {between: [bonn, perth], latency: 140ms}]
clients: [{name: ann, at: oslo}, {name: zoe, at: perth}]
data: {likes: {counter: 10}, cart: {set: [book]}, balance: 100}

script:
  - say: "The likes are a CRDT: a counter whose replicas merge their counts. The shop reads and writes them at ONE."
    claim: {replica: oslo, key: likes, holds: 10}
  - isolate: perth
  - increment: {by: ann, key: likes}
  - increment: {by: zoe, key: likes}
  - predict: In a partition, Ann and Zoe each add a like. Both will look at the count, and then the partition will end. What is the price of ONE?
    choices: {a: a lost like, b: an error, c: an old count}
    note: Many say a, after the lesson on two writes at once. A counter does not choose between writes; it adds them.
  - pause: 500ms
  - read: {by: ann, key: likes}
  - read: {by: zoe, key: likes}
  - heal: all
  - until: converged
  - judge: {a: {not: {replica: oslo, key: likes, holds: 12}}, b: {available: {at_most: 99%}}, c: {stale_reads: {at_least: 1}}}
    answer: c
  - say: An old count. Both read 11, and now every replica holds 12. For likes that is cheap, so ONE is right.
    claim: {all: [{read: last, returns: 11}, {replica: perth, key: likes, holds: 12}, {lost_writes: 0}]}
  - isolate: perth
  - predict: The cart is a set that merges. Zoe wants to add a pen while Perth is cut off. Which level can she use?
    choices: {a: only ONE, b: ONE or QUORUM, c: any level}
    note: Some want QUORUM, because a cart is money. Ask what Zoe does when the shop refuses her item.
  - add: {by: zoe, key: cart, value: pen, level: quorum}
  - add: {by: zoe, key: cart, value: pen, level: all}
  - add: {by: zoe, key: cart, value: pen}
  - judge: {a: {all: [{timed_out: 2}, {write: last, outcome: ok}]}, b: {timed_out: 1}, c: {timed_out: 0}}
    answer: a
  - say: Only ONE. Zoe sends three updates. Those at QUORUM and ALL time out, because Perth can reach no other replica. At ONE she gets an OK.
    show: operations
    claim: {all: [{replica: perth, key: cart, holds: [book, pen]}, {replica: oslo, key: cart, holds: book}]}
  - heal: all
    show: replicas
  - until: converged
  - write: {by: ann, key: balance, value: 80}
  - read: {by: zoe, key: balance}
  - say: Now the balance. At ONE, Ann writes 80 and gets an OK, but Zoe still reads the old 100.
    claim: {all: [{write: last, outcome: ok}, {read: last, returns: 100}, {read: last, stale: true}]}
  - predict: A read of the balance must never miss an acknowledged write. Reads and writes use the same level. Which is the lowest level that is enough?
    choices: {a: ONE, b: QUORUM, c: ALL}
    note: Some say c. It works too, but then one failed machine stops everything.
  - pause: 10ms
  - set: {write: quorum, read: quorum}
  - write: {by: ann, key: balance, value: 60}
  - until: {write: last, by: ann, took: 80ms}
  - read: {by: zoe, key: balance}
  - judge: {a: {stale_reads: 2}, b: {read: last, stale: false}}
    answer: b
  - say: QUORUM. Ann writes 60 and gets an OK, and then Zoe reads 60.
    claim: {all: [{stale_reads: 3}, {read: last, returns: 60}]}
  - say: "The price: Ann waited 80 ms for her write, and Zoe 280 ms for her read. During a partition Perth would answer nothing."
    show: operations
    claim: {all: [{write: last, took: {at_least: 80ms, at_most: 80ms}}, {read: last, took: {at_least: 280ms, at_most: 280ms}}]}
  - say: To change the balance safely, Ann also needs a conditional write, as in the lesson "Consensus". No level replaces that.
    claim: {replica: oslo, key: balance, holds: 60}

expect: [converged, {timed_out: 2}]

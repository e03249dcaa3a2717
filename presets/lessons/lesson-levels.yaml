# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson levels`: the weakest level that is good enough for likes, a cart and a balance, and its cost.

title: Choose a level
about: A shop stores likes, a cart and a balance. Which level does each of them need, and what does that level cost?
lesson:
  minutes: 6
  predict: which level is good enough for each kind of data, and what it costs in time, errors or stale reads
  rule: Use ONE if stale reads are harmless and concurrent writes merge. Use QUORUM if reads must see every acknowledged write, but it is slower and needs a majority.
  beyond: No level makes it safe to read a value, change it and write it back. A balance also needs a conditional write.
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
  - say: A shop could use one level for everything, but its data has different needs. For its likes, which are a CRDT counter, it uses ONE.
    claim: {replica: oslo, key: likes, holds: 10}
  - isolate: perth
  - increment: {by: ann, key: likes}
  - increment: {by: zoe, key: likes}
  - predict: During a partition, Ann and Zoe each add a like. Both will read the count, and then the partition will end. What is the cost of using ONE?
    choices: {a: a lost like, b: an error, c: an old count}
    note: Many choose a, remembering the lesson "Two writes at once". But a counter adds concurrent writes up instead of choosing between them.
  - pause: 500ms
  - read: {by: ann, key: likes}
  - read: {by: zoe, key: likes}
  - heal: all
  - until: converged
  - judge: {a: {not: {replica: oslo, key: likes, holds: 12}}, b: {available: {at_most: 99%}}, c: {stale_reads: {at_least: 1}}}
    answer: c
  - say: The cost is an old count. Both read 11, but every replica now holds 12. A stale count of likes is harmless, so ONE is good enough.
    claim: {all: [{read: last, returns: 11}, {replica: perth, key: likes, holds: 12}, {lost_writes: 0}, {read: last, stale: true}]}
  - isolate: perth
  - predict: The cart is a CRDT set. Zoe wants to add a pen in Perth while Perth is cut off. At which level will she get an OK?
    choices: {a: only ONE, b: ONE or QUORUM, c: any level}
    note: Some want QUORUM, because a cart involves money. Ask what Zoe will do if the shop does not accept her item.
  - add: {by: zoe, key: cart, value: pen, level: quorum}
  - add: {by: zoe, key: cart, value: pen, level: all}
  - add: {by: zoe, key: cart, value: pen}
  - judge: {a: {all: [{timed_out: 2}, {write: last, outcome: ok}]}, b: {timed_out: 1}, c: {timed_out: 0}}
    answer: a
  - say: Only at ONE. Her updates at QUORUM and ALL time out, because Perth cannot reach another replica. A cart should stay writable, so ONE fits.
    show: operations
    claim: {all: [{replica: perth, key: cart, holds: [book, pen]}, {replica: oslo, key: cart, holds: book}]}
  - heal: all
    show: replicas
  - until: converged
  - write: {by: ann, key: balance, value: 80}
  - read: {by: zoe, key: balance}
  - say: Next comes the balance. At ONE, Ann writes 80 and gets an OK, but Zoe still reads the old 100. For money, such a stale read is harmful.
    claim: {all: [{write: last, outcome: ok}, {read: last, returns: 100}, {read: last, stale: true}]}
  - predict: A read of the balance must never miss an acknowledged write. If reads and writes use the same level, what is the lowest level that is enough?
    choices: {a: ONE, b: QUORUM, c: ALL}
    note: Some choose c. ALL works too, but then a single failed machine stops all reads and writes.
  - pause: 10ms
  - set: {write: quorum, read: quorum}
  - write: {by: ann, key: balance, value: 60}
  - until: {write: last, by: ann, took: 80ms}
  - read: {by: zoe, key: balance}
  - judge: {a: {stale_reads: 2}, b: {read: last, stale: false}}
    answer: b
  - say: QUORUM is enough, because any two majorities overlap. Ann writes 60 and gets an OK, and then Zoe reads 60.
    claim: {all: [{stale_reads: 3}, {read: last, returns: 60}]}
  - say: ONE was stale but immediate. At QUORUM, Ann waited 80 ms and Zoe 280 ms, and Zoe's requests would fail if Perth were cut off.
    show: operations
    claim: {all: [{write: last, took: {at_least: 80ms, at_most: 80ms}}, {read: last, took: {at_least: 280ms, at_most: 280ms}}]}
  - say: Even quorums that overlap do not prevent a lost update. To change the balance, Ann needs the conditional write of the lesson "Consensus".
    show: replicas
    claim: {replica: oslo, key: balance, holds: 60}

expect: [converged, {timed_out: 2}]

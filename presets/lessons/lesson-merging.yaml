# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson merging`: two replicas merge a counter, a set and a deletion.
# (Shapiro et al. 2011; Cassandra's manual, "Tombstones".)

title: Values that merge
about: Two replicas change a counter, a cart and a photo independently. What do they hold after they merge?
retells:
  - source: Shapiro et al., Conflict-free Replicated Data Types, 2011
    example: counters that merge (CRDTs)
  - source: Shapiro et al., A comprehensive study of Convergent and Commutative Replicated Data Types, 2011
    place: section 3.3.5
    example: the observed-remove set
lesson:
  minutes: 7
  predict: the result of merging two counters, two sets, or a value and its deletion
  terms: [CRDT, tombstone]
  rule: CRDT replicas with the same updates agree, regardless of how often or in which order they merge. A deletion must be remembered until every replica has it.
  beyond: A merge cannot enforce a limit. Two replicas can each sell the last ticket, and the merged counter then shows -1.
  problems: [merging]

key: likes
cluster:
  replicas: [oslo, lima]
  replication: {leaderless: {n: 2, write: one, read: one, tombstones: {gc_grace: 2s, compact_every: 500ms}}}
network:
  latency: 300ms
  links: [{from: lima, to: oslo, latency: 500ms}]
clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
data: {likes: {counter: 0}, cart: {set: [book, pen]}, photo: cat, note: hello}

script:
  - isolate: lima
  - increment: {by: ann, key: likes, amount: 3}
  - increment: {by: ben, key: likes, amount: 2}
  - pause: 600ms
  - say: During a partition, Ann adds 3 likes and Ben adds 2. This counter, a conflict-free replicated data type (CRDT), has one count per replica.
    claim: {all: [{replica: oslo, key: likes, holds: 3}, {replica: lima, key: likes, holds: 2}]}
  - predict: The partition will end, and Oslo will send its counts to Lima. What will Ben then read in Lima?
    choices: {a: 2, b: 3, c: 5}
    note: Some choose a or b, which is what last write wins would give. Ask whether anything has to be overwritten.
  - heal: all
  - repair: oslo
  - until: {replica: lima, key: likes, holds: 5}
    show: merge
  - read: {by: ben, key: likes}
    answer: c
  - say: Five. Lima keeps the larger count for each replica, and adds up the counts. Last write wins would have kept only the 3 or the 2.
    claim: {all: [{replica: lima, key: likes, holds: 5}, {replica: oslo, key: likes, holds: 3}]}
  - repair: oslo
  - predict: Lima's count of 2 has not reached Oslo yet. Oslo will now send its count of 3 a second time. What will Ben read after it arrives?
    choices: {a: 5, b: 8, c: 3}
    note: Some choose b, because they imagine a message that says "add 3". The message actually says "my count is 3".
  - pause: 350ms
  - read: {by: ben, key: likes}
    answer: a
  - say: Still 5. The larger of 3 and 3 is 3, so receiving the same message twice changes nothing.
    claim: {all: [{replica: lima, key: likes, holds: 5}, {replica: oslo, key: likes, holds: 3}]}
  - until: converged
    show: replicas
  - pause: 400ms
  - isolate: lima
  - remove: {by: ann, key: cart, value: book}
  - remove: {by: ann, key: cart, value: pen}
  - add: {by: ben, key: cart, value: pen}
  - pause: 600ms
  - say: The cart is a set. Ann removes the book and the pen in Oslo. Lima is cut off and still has both, and Ben adds the pen there again.
    claim: {all: [{replica: oslo, key: cart, lacks: pen}, {replica: lima, key: cart, holds: [book, pen]}]}
  - predict: The replicas will merge their carts. What will Lima hold afterwards?
    choices: {a: [book, pen], b: pen, c: nothing}
    claim: {replica: lima, key: cart, holds: [book, pen]}
    note: Some choose a, which is the union of the two sets. Ask how anything could ever be removed if merging took the union.
  - heal: all
  - repair: oslo
  - until: {replica: lima, key: cart, holds: pen}
    show: merge
  - judge:
      a: {replica: lima, key: cart, holds: [book, pen]}
      b: {replica: lima, key: cart, holds: pen}
      c: {replica: lima, key: cart, lacks: pen}
    answer: b
  - say: Only the pen. A remove cancels only the adds that its replica has seen. Oslo had not seen Ben's new add, so the add wins.
    claim: {replica: lima, key: cart, holds: pen}
  - until: converged
  - delete: {by: ann, key: photo}
  - until: {replica: lima, key: photo, lacks: cat}
  - say: Ann deletes her photo, a plain value. Oslo replaces it with a marker called a tombstone, which is newer than the copy in Lima.
    claim: {replica: lima, key: photo, lacks: cat}
  - isolate: lima
    show: replicas
  - delete: {by: ann, key: note}
  - pause: 3s
  - predict: Ann has deleted a note that Lima still has. Tombstones are dropped after a while, so Oslo now holds nothing. What will it hold after a merge?
    choices: {a: null, b: hello}
    note: Most choose a. Ask how Oslo could distinguish a value that it has deleted from one that it has never received.
  - heal: all
  - repair: lima
  - until: {replica: oslo, key: note, holds: hello}
    show: merge
  - judge: {a: {replica: oslo, key: note, holds: null}, b: {replica: oslo, key: note, holds: hello}}
    answer: b
  - say: The note is back, so Ann's delete is lost. Without the tombstone, Lima's old version looked like a write that Oslo had missed.
    claim: {all: [{replica: oslo, key: note, holds: hello}, {lost_writes: 1}]}

expect: [converged]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson merging`: two replicas merge a counter, a set and a deletion.
# (Shapiro et al. 2011; Cassandra's manual, "Tombstones".)

title: Values that merge
about: Two replicas change likes, a cart and a photo while they are apart. What do they hold after they merge?
lesson:
  minutes: 7
  predict: the result of merging two counters or two sets, and when a deleted value comes back
  terms: [CRDT, tombstone]
  rule: Replicas of a CRDT that have the same updates agree, in whatever order and however often they merge. A deletion must be remembered until every replica has it.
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
  - say: In a partition, Ann adds 3 likes and Ben 2. This counter keeps a count for each replica. It is a conflict-free replicated data type (CRDT).
    claim: {all: [{replica: oslo, key: likes, holds: 3}, {replica: lima, key: likes, holds: 2}]}
  - predict: The partition will end, and Oslo will send its counts to Lima. What does Ben read there?
    choices: {a: 2, b: 3, c: 5}
    note: Some say a or b, after the lesson on two writes at once. Ask whether anything has to be overwritten.
  - heal: all
  - repair: oslo
  - until: {replica: lima, key: likes, holds: 5}
    show: merge
  - read: {by: ben, key: likes}
    answer: c
  - say: "Five. Lima merges by taking the larger of each count: 3 for Oslo and 2 for Lima. The value is their sum."
    claim: {all: [{replica: lima, key: likes, holds: 5}, {replica: oslo, key: likes, holds: 3}]}
  - repair: oslo
  - predict: Lima's +2 has not reached Oslo yet. Oslo will now send its own 3 likes again. What does Ben read after they arrive?
    choices: {a: 5, b: 8}
    note: Some say b, because they think of a message that says "add 3". This one says "my count is 3".
  - pause: 350ms
  - read: {by: ben, key: likes}
    answer: a
  - say: Still 5. The larger of 3 and 3 is 3, so a message that comes twice changes nothing.
    claim: {all: [{replica: lima, key: likes, holds: 5}, {replica: oslo, key: likes, holds: 3}]}
  - until: converged
    show: replicas
  - pause: 400ms
  - isolate: lima
  - remove: {by: ann, key: cart, value: book}
  - remove: {by: ann, key: cart, value: pen}
  - add: {by: ben, key: cart, value: pen}
  - pause: 600ms
  - say: The cart is a set. In Oslo, its book and its pen have been removed. Lima is cut off and still has both. There Ben adds the pen once more.
    claim: {all: [{replica: oslo, key: cart, lacks: pen}, {replica: lima, key: cart, holds: [book, pen]}]}
  - predict: The replicas will merge their carts. What will Lima hold?
    choices: {a: [book, pen], b: pen, c: nothing}
    claim: {replica: lima, key: cart, holds: [book, pen]}
    note: Some say a, the union of both sets. Ask how anything could then ever be removed.
  - heal: all
  - repair: oslo
  - until: {replica: lima, key: cart, holds: pen}
    show: merge
  - judge:
      a: {replica: lima, key: cart, holds: [book, pen]}
      b: {replica: lima, key: cart, holds: pen}
      c: {replica: lima, key: cart, lacks: pen}
    answer: b
  - say: The pen. A remove cancels only the adds that it has seen. Oslo had not seen Ben's new pen from Lima, so that one stays.
    claim: {replica: lima, key: cart, holds: pen}
  - until: converged
  - delete: {by: ann, key: photo}
  - until: {replica: lima, key: photo, lacks: cat}
  - say: Ann deletes a plain value. Oslo keeps a marker in its place, a tombstone. It has a later timestamp, so it beats Lima's cat.
    claim: {replica: lima, key: photo, lacks: cat}
  - isolate: lima
    show: replicas
  - delete: {by: ann, key: note}
  - pause: 3s
  - predict: Ann has deleted a note that Lima still has. Tombstones are dropped after a while, so Oslo now holds nothing. What will it hold after a merge?
    choices: {a: null, b: hello}
    note: Most say a. Ask how Oslo can tell a value that it has deleted from one that it has never received.
  - heal: all
  - repair: lima
  - until: {replica: oslo, key: note, holds: hello}
    show: merge
  - judge: {a: {replica: oslo, key: note, holds: null}, b: {replica: oslo, key: note, holds: hello}}
    answer: b
  - say: The note is back. Without the tombstone Oslo had nothing, so Lima's old version looked like a write that Oslo had missed.
    claim: {replica: oslo, key: note, holds: hello}

expect: [converged]

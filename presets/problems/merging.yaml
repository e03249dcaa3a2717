# The problems after `laggard lesson merging`. docs/problems.md describes their form.

- title: Merge two counters
  vary:
    a: &count {from: 1, to: 6}
    b: *count
    c: *count
    more_a: &more {from: 1, to: 5}
    more_b: *more
    more_c: *more
    in_oslo: $(a + more_a + b + c)
    in_lima: $(a + b + more_b + c + more_c)
    merged: $(in_lima + more_a)
    wrong: {pick: 3, of: [$in_oslo, $in_lima, $(merged - more_c), $(merged + c), $(merged + a + b), $(in_oslo + in_lima)]}
  ask: >
    A counter (a CRDT) keeps one count for each replica. During a partition, two of its copies differ:
      In Oslo: Oslo $(a + more_a), Lima $b, Rome $c
      In Lima: Oslo $a, Lima $(b + more_b), Rome $(c + more_c)
    What is the counter's value after these copies are merged?
  preset:
    cluster: {replicas: [oslo, lima, rome]}
    network: {latency: 100ms}
    clients: [{name: ann}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {likes: {counter: 0}}
    script:
      - increment: {by: ann, key: likes, amount: $a}
      - increment: {by: ben, key: likes, amount: $b}
      - increment: {by: cleo, key: likes, amount: $c}
      - until: converged
      - isolate: oslo
      - increment: {by: ann, key: likes, amount: $more_a}
      - increment: {by: ben, key: likes, amount: $more_b}
      - increment: {by: cleo, key: likes, amount: $more_c}
      - pause: 500ms
  then:
    - partition: [[oslo, lima], [rome]]
    - heal: oslo
    - repair: oslo
    - {until: {not: {replica: lima, key: likes, holds: $in_lima}}, show: merge}
  outcome:
    - choice: $merged
      when: {replica: lima, key: likes, holds: $merged}
      say: A merge keeps the larger count of each replica. The value is the sum of these counts, $(a + more_a) + $(b + more_b) + $(c + more_c) = $merged.
    - $wrong
  rule: Adding both copies would count shared likes twice, and keeping only the larger copy would lose likes.

- title: Counters that merge
  vary:
    start: {from: 10, to: 40, step: 10}
    a: {from: 1, to: 9}
    b: {from: 1, to: 9, except: $a}
    merge: {one: [{words: the replicas merge, steps: [heal: all, repair: all, until: settled, isolate: lima]}]}
    again: {one: [{words: the replicas merge again, steps: $merge.steps}]}
    adds:
      order:
        - {words: Ann adds $a in Oslo, steps: [increment: {by: ann, key: likes, amount: $a}]}
        - {words: Ben adds $b in Lima, steps: [increment: {by: ben, key: likes, amount: $b}]}
    events:
      - [$adds.1, $adds.2, $merge, $again]
      - [$adds.1, $merge, $adds.2, $again]
      - [$adds.1, $merge, $again, $adds.2]
      - [$merge, $adds.1, $again, $adds.2]
  ask: >
    A counter (a CRDT) starts at $start. Oslo and Lima are partitioned, except for the moments when they merge.
      1. $Events.1.words.
      2. $Events.2.words.
      3. $Events.3.words.
      4. $Events.4.words.
    What value does Lima hold now?
  preset:
    cluster: &cluster {replicas: [oslo, lima]}
    network: {latency: 100ms}
    clients: &clients [{name: ann, at: oslo}, {name: ben, at: lima}]
    data: {likes: {counter: $start}}
    script: [isolate: lima]
  then: &events [{for: event, in: $events, do: [$event.steps, pause: 500ms]}]
  outcome:
    - choice: $(start + a + b)
      when: {replica: lima, key: likes, holds: $(start + a + b)}
      say: Lima holds $start + $a + $b. A merge keeps the larger count of each replica, so no addition is lost or counted twice.
    - choice: $(start + b)
      when: {replica: lima, key: likes, holds: $(start + b)}
      say: Lima holds $start + $b. Ann's addition came after the last merge, so only Oslo has it.
    - $(start + 2 * a + b)
    - $(start + a)
  rule: A replica always has its own latest count, but it has the other replica's count only as of their last merge.

- title: An add and a remove
  vary:
    item: [pen, cup, hat]
    events:
      order:
        - {words: Ann removes the $item in Oslo, steps: [remove: {by: ann, key: cart, value: $item}]}
        - {words: Ben adds the $item again in Lima, steps: [add: {by: ben, key: cart, value: $item}]}
        - {words: the replicas merge, steps: [heal: all, repair: all, until: settled, isolate: lima]}
  ask: >
    A cart is a set with a book and a $item. An add wins over a concurrent remove. Oslo and Lima are partitioned, except when they merge.
      1. $Events.1.words.
      2. $Events.2.words.
      3. $Events.3.words.
    What is in the cart after one more merge?
  preset:
    cluster: *cluster
    network: {latency: 100ms}
    clients: *clients
    data: {cart: {set: [book, $item]}}
    script: [isolate: lima]
  then: [*events, heal: all, repair: all, until: converged]
  outcome:
    - choice: only the book
      when: {replica: lima, key: cart, holds: book}
      say: Only the book. Ben's add had reached Oslo before Ann's remove, so the remove cancels it.
    - choice: the book and the $item
      when: {replica: lima, key: cart, holds: [book, $item]}
      say: The book and the $item. A remove cancels only the adds that it has seen, and it had not seen Ben's.

- title: Does the note come back?
  vary:
    grace: {from: 4, to: 8, step: 2}
    outage: {from: 3, to: 11, step: 2}
    note: [hello, draft, memo]
  ask: >
    Oslo and Lima hold the note "$note". A tombstone is dropped $grace s after its delete. A partition begins, and Ann
    immediately deletes the note in Oslo. The partition ends after $outage s, and the replicas merge. What do they hold then?
  preset:
    cluster:
      replicas: [oslo, lima]
      replication: {leaderless: {tombstones: {gc_grace: $(grace)s, compact_every: 200ms}}}
    network: {latency: 100ms}
    clients: *clients
    data: {note: $note}
  then:
    - isolate: lima
    - delete: {by: ann, key: note}
    - pause: $(outage)s
    - heal: all
    - repair: all
    - until: converged
  outcome:
    - choice: no note
      when: {replica: oslo, key: note, holds: null}
      say: Neither has the note. Oslo still had its tombstone after $outage s, and the tombstone is newer than Lima's copy.
    - choice: the note, in both
      when: {replica: oslo, key: note, holds: $note}
      say: The note is back. Oslo dropped its tombstone after $grace s, so Lima's old copy looked like a write that Oslo had missed.
    - the note, only in Lima
  rule: A tombstone must be kept for longer than any replica can stay out of contact.

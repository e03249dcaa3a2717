# The problems after `laggard lesson merging`. docs/problems.md describes their form.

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
    A counter (a CRDT) is $start. Oslo and Lima exchange nothing except when they merge. In this order, $events.1.words,
    $events.2.words, $events.3.words, and $events.4.words. What does Lima hold now?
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
      say: Lima holds $start + $a + $b. A merge takes the larger of each replica's counts, so no addition is lost or counted twice.
    - choice: $(start + b)
      when: {replica: lima, key: likes, holds: $(start + b)}
      say: Lima holds $start + $b. Ann's addition came after the last merge, so only Oslo has it.
    - $(start + 2 * a + b)
    - $(start + a)
  rule: The partition keeps the replicas apart, and is lifted only for a merge. A replica knows the other's count as it was then.

- title: An add and a remove
  vary:
    item: [pen, cup, hat]
    events:
      order:
        - {words: Ann removes the $item in Oslo, steps: [remove: {by: ann, key: cart, value: $item}]}
        - {words: Ben adds the $item once more in Lima, steps: [add: {by: ben, key: cart, value: $item}]}
        - {words: the replicas merge, steps: [heal: all, repair: all, until: settled, isolate: lima]}
  ask: >
    A cart is a set with a book and a $item. An add wins over a concurrent remove. Oslo and Lima exchange data only when
    they merge. In this order, $events.1.words, $events.2.words, and $events.3.words. What is in the cart after one more
    merge?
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

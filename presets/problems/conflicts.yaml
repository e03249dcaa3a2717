# The problems after `laggard lesson conflicts`. docs/problems.md describes their form.

- title: Whose write wins?
  vary:
    values: {order: [red, blue, green]}
    second: {from: 2, to: 4, step: 2}
    third: {from: $(second + 2), to: 6, step: 2}
    wrong:
      - {name: oslo, first: 1, second: 0, third: 0}
      - {name: lima, first: 0, second: 1, third: 0}
      - {name: rome, first: 0, second: 0, third: 1}
    error: {from: 1, to: 9, step: 2}
    direction: [{words: fast, sign: "+", factor: 1}, {words: slow, sign: "-", factor: -1}]
    skew: $(direction.factor * error)
  ask: >
    The last write wins, by the clock of the replica that accepts it. The clock in $Wrong.name is $error s $direction.words,
    and the others are correct. In real time, Ann writes $values.1 in Oslo at 10 s, Ben $values.2 in Lima at $(10 + second) s, and Cleo
    $values.3 in Rome at $(10 + third) s. Which value remains?
  preset:
    cluster: {replicas: [oslo, lima, rome]}
    network: {latency: 400ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {color: grey}
    script: [pause: 10s, skew: {replica: $wrong.name, by: $direction.sign$(error)s}]
  then:
    - write: {by: ann, key: color, value: $values.1}
    - {at: $(10 + second)s, write: {by: ben, key: color, value: $values.2}}
    - {at: $(10 + third)s, write: {by: cleo, key: color, value: $values.3}}
    - until: settled
  outcome:
    - for: value
      in: $values
      do:
        choice: $value
        when: {all: [converged, {replica: oslo, key: color, holds: $value}]}
        say: >
          $Value remains, because it has the latest timestamp. $Values.1 was stamped $(10 + wrong.first * skew) s, $values.2
          $(10 + second + wrong.second * skew) s, and $values.3 $(10 + third + wrong.third * skew) s.

- title: Two changes to one list
  vary:
    items: {pick: 2, of: [milk, eggs, tea, jam, rice]}
    writers: {order: [{name: ann, item: $items.1}, {name: ben, item: $items.2}]}
    store:
      - {value: last_write_wins, words: The last write wins}
      - {value: siblings, words: "The store keeps all concurrent values, and the app merges them"}
  ask: >
    A list holds bread. $store.words. On two sides of a partition, $Writers.1.name saves "bread+$writers.1.item", and then $Writers.2.name
    saves "bread+$writers.2.item". Both get an OK, and all clocks are correct. What happens after the partition and a repair?
  preset:
    cluster: {replicas: [home, shop], conflicts: $store.value}
    network: {latency: 200ms}
    clients: [{name: ann, at: home}, {name: ben, at: shop}]
    data: {list: bread}
    script:
      - {for: writer, in: $writers, do: {read: {by: $writer.name, key: list}}}
      - isolate: shop
      - {for: writer, in: $writers, do: [write: {by: $writer.name, key: list, value: bread+$writer.item}, pause: 500ms]}
  then:
    - heal: all
    - repair: all
    - until: converged
      claim: {any: [{lost_writes: 1}, {replica: shop, key: list, siblings: 2}]}
  outcome:
    - for: item
      in: $items
      do:
        choice: only bread and $item stay
        when: {replica: home, key: list, holds: bread+$item}
        say: The later list, with $item, replaces the whole earlier one. $Writers.1.name got an OK and is never told about the loss.
    - choice: all three items stay
      when: {replica: home, key: list, siblings: 2}
      say: Each replica keeps both lists. The app that reads them can merge them into bread, $items.
    - one writer gets an error

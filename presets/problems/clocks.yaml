# The problems after `laggard lesson clocks`. docs/problems.md describes their form.

- title: The next Lamport clock
  vary:
    in_oslo: {from: 1, to: 5}
    in_lima: {from: 1, to: 5, except: $in_oslo}
    later:
      - {words: Lima receives this message, values: [], end: Nothing else happens in Lima}
      - {words: Lima receives this message and then accepts one write, values: [1], end: Its write then adds 1 more}
      - {words: Lima receives this message and then accepts two writes, values: [1, 2], end: Its two writes then add 2 more}
    numbers: {all: [1, 2, 3, 4, 5]}
    oslo_writes: {first: $(in_oslo - 1), of: $numbers}
    lima_writes: {first: $in_lima, of: $numbers}
    lowest: {from: 2, to: 5}
  ask: >
    Lima's Lamport clock is $own. Oslo has sent Lima a message that carries the clock $sent.
    $later.words. What is Lima's clock afterwards?
  preset:
    cluster: {replicas: [oslo, lima]}
    network: {latency: 900ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
    data: {x: 0}
    script:
      - {isolate: lima, show: lamport_clocks}
      - {for: i, in: $lima_writes, do: {after: 400ms, write: {by: ben, key: x, value: 2$i}}}
      - {for: i, in: $oslo_writes, do: {after: 400ms, write: {by: ann, key: x, value: 1$i}}}
      - {after: 900ms, heal: all}
      - write: {by: ann, key: x, value: 1$in_oslo}
      - pause: 400ms
  then:
    - pause: 600ms
    - {for: i, in: $later.values, do: {after: 500ms, write: {by: ben, key: x, value: 3$i}}}
    - pause: 300ms
  measure:
    before: {own: {lamport_clock: lima}, sent: {lamport_clock: oslo}}
    after: {clock: {lamport_clock: lima}}
  outcome:
    - for: number
      in: [$lowest, $(lowest + 1), $(lowest + 2), $(lowest + 3)]
      do:
        choice: $number
        when: {equal: [$number, $clock]}
        say: It is $clock. Lima takes the larger of $own and $sent and adds 1, which gives $(clock - later.values.count). $later.end.
  rule: A write adds 1 to the replica's clock. Receiving a message sets the clock to the larger of the two numbers plus 1.

- title: The next vector clock
  vary:
    first: &writer [oslo, lima, rome]
    second: *writer
    third: [lima, rome]
  ask: >
    These vector clocks list Oslo, Lima and Rome, in that order. Lima's clock is $own.text. Lima now receives a message
    from Oslo that carries $sent.text. What is Lima's clock afterwards?
  preset:
    cluster: &cluster {replicas: [oslo, lima, rome]}
    network: {latency: 400ms, links: [{from: rome, to: oslo, latency: 30s}]}
    clients: [{name: ann}]
    data: {x: 0}
    script:
      - {pause: 200ms, show: vector_clocks}
      - for: write
        in: [{at: $first, value: 10}, {at: $second, value: 20}, {at: $third, value: 30}, {at: rome, value: 40}]
        do: [write: {at: $write.at, key: x, value: $write.value}, pause: 800ms]
      # The picture compares all events with the latest one, which must be Lima's.
      - set: {link: {from: oslo, to: rome}, latency: 30s}
      - write: {at: oslo, key: x, value: 50}
      - pause: 200ms
  then: [pause: 400ms]
  measure:
    before: {own: {vector_clock: lima}, sent: {vector_clock: oslo}}
    after: {clock: {vector_clock: lima}}
  outcome:
    - choice: $clock.text
      say: Lima takes the larger number in each position of $own.text and $sent.text, and then adds 1 to its own position. That gives $clock.text.
    - "[$clock.oslo $own.lima $clock.rome]"
    - "[$sent.oslo $clock.lima $sent.rome]"
    - "[$sent.oslo $own.lima $sent.rome]"
  rule: On receiving a message, a replica keeps the maximum of each entry. Receiving is an event too, so its own entry grows by 1.

- title: Before, after or concurrent?
  vary:
    places: {order: [oslo, lima, rome]}
    one: $places.1
    two: $places.2
    first: *writer
    writers: {order: [$one, $two]}
    cut: [{from: $one, to: $two}, {from: $two, to: $one}]
    other: [{from: $one, to: $places.3}, {from: $places.3, to: $one}, {from: $places.3, to: $two}]
  ask: >
    Event A is the latest event in $One, and its vector clock is $a.text. Event B is the latest event in $Two, and its
    vector clock is $b.text. How are the two events related?
  preset:
    cluster: *cluster
    network:
      latency: 400ms
      links: [{for: link, in: [$cut, $other], do: {from: $link.from, to: $link.to, latency: 30s}}]
    clients: [{name: ann}]
    data: {x: 0}
    script:
      - {pause: 200ms, show: vector_clocks}
      - for: write
        in: [{at: $first, value: 10}, {at: $writers.1, value: 20}]
        do: [write: {at: $write.at, key: x, value: $write.value}, pause: 800ms]
      # The picture compares all events with the latest one, which must be A or B.
      - set: {link: {from: $writers.2, to: $places.3}, latency: 30s}
      - write: {at: $writers.2, key: x, value: 30}
      - pause: 800ms
  measure:
    before: {a: {vector_clock: $one}, b: {vector_clock: $two}, order: {order: [$one, $two]}}
  outcome:
    - choice: A is before B
      when: {equal: [$order, before]}
      say: A is before B, because no entry of A's $a.text is larger than the same entry of B's $b.text.
    - choice: B is before A
      when: {equal: [$order, after]}
      say: B is before A, because no entry of B's $b.text is larger than the same entry of A's $a.text.
    - choice: they are concurrent
      when: {equal: [$order, concurrent]}
      say: They are concurrent. A's $a.text is larger than B's $b.text in one entry, and smaller in another.
  rule: Compare vector clocks entry by entry. Neither the sum of the entries nor the time of day tells you which event came before.

- title: Which values remain?
  vary:
    lag: {from: 250, to: 1150, step: 100}
    second: {from: 200, to: 900, step: 100}
    third: {from: $(second + 200), to: $(second + 900), step: 100}
  ask: >
    A store keeps concurrent values as siblings. Each message takes $lag ms. Each client reads at its own replica and
    immediately writes there. Ann writes red at 0 ms, Ben green at $second ms, and Cleo plum at $third ms. Which values remain in the end?
  preset:
    cluster: {replicas: [oslo, lima, rome], conflicts: siblings}
    network: {latency: $(lag)ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {color: blue}
  then:
    - for: write
      in: [{by: ann, value: red, ms: 0}, {by: ben, value: green, ms: $second}, {by: cleo, value: plum, ms: $third}]
      do:
        - {at: $(write.ms)ms, read: {by: $write.by, key: color}}
        - write: {by: $write.by, key: color, value: $write.value}
    - until: converged
    - {pause: 10ms, show: version_vectors}
  outcome:
    - choice: only plum
      when: {replica: oslo, key: color, holds: plum}
      say: Only plum. Both other writes had reached Cleo's replica, so plum replaces them.
    - choice: green and plum
      when: {replica: oslo, key: color, siblings: [green, plum]}
      say: Green and plum. Red had reached Cleo's replica, so it is before plum. Green had not, so it is concurrent with plum.
    - choice: all three
      when: {replica: oslo, key: color, siblings: 3}
      say: All three. No write had reached another writer's replica in time, so the three values are concurrent.

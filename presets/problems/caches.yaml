# The problems after `laggard lesson caches`. docs/problems.md describes their form.

- title: What does the cache hold?
  vary:
    old: {from: 10, to: 19}
    new: {from: 20, to: 29}
    fill: [{value: lease, words: with}, {value: always, words: without}]
    source: [{at: db1, words: the primary}, {at: db2, words: a standby that gets new writes only much later}]
    load: {one: [{words: Ben misses and loads, steps: [cache: {do: hold, message: fill}, read: {by: ben, key: price}]}]}
    arrival: {one: [{words: Ben's fill arrives, steps: [cache: {do: deliver, message: fill}]}]}
    write: {one: [{words: Ann commits $new and deletes the entry, steps: [write: {by: ann, key: price, value: $new}]}]}
    events: [[$write, $load, $arrival], [$load, $write, $arrival], [$load, $arrival, $write]]
  ask: >
    The price is $old. An empty cache $fill.words leases is filled from $source.words. First $events.1.words, then
    $events.2.words, and then $events.3.words. What does the cache hold now?
  preset:
    system: postgres
    cluster: {replicas: [db1, db2], replication: {postgres: {apply: 10s}}}
    network: {latency: 1ms}
    cache: {latency: 200ms, fill: $fill.value, load_from: $source.at}
    clients: [{name: ann}, {name: ben}]
    data: {price: $old}
  then: [{for: event, in: $events, do: [$event.steps, pause: 600ms]}]
  outcome:
    - choice: nothing
      when: {cache: price, holds: null}
      say: Nothing. Ben loaded the old $old, but Ann's delete came later, and kept it from staying in the cache.
    - choice: $old
      when: {cache: price, holds: $old}
      say: The old $old. Ben loaded it before $source.at had applied Ann's write, and the cache took his fill after her delete.
    - choice: $new
      when: {cache: price, holds: $new}
      say: The new $new. Ben loaded it from the primary, after Ann's commit.
  rule: A delete removes a fill that has arrived. With leases, it also stops the fill of any earlier miss. It never stops that of a later miss.

# The problems after `laggard lesson caches`. docs/problems.md describes their form.

- title: What does the cache hold?
  vary:
    old: {from: 10, to: 19}
    new: {from: 20, to: 29}
    fill:
      - {value: lease, words: with, rule: "With leases, it also blocks the fill of an earlier miss, but never of a later one."}
      - {value: always, words: without, rule: "Without leases, the cache accepts any fill that arrives later, however old it is."}
    source: [{at: db1, words: the primary}, {at: db2, words: a standby that is far behind}]
    load: {one: [{words: Ben misses the cache and loads the price, steps: [cache: {do: hold, message: fill}, read: {by: ben, key: price}]}]}
    arrival: {one: [{words: Ben's fill arrives at the cache, steps: [cache: {do: deliver, message: fill}]}]}
    write: {one: [{words: Ann commits $new and deletes the cache entry, steps: [write: {by: ann, key: price, value: $new}]}]}
    events: [[$write, $load, $arrival], [$load, $write, $arrival], [$load, $arrival, $write]]
  ask: >
    The price is $old. An empty cache $fill.words leases is filled from $source.words.
      1. $Events.1.words.
      2. $Events.2.words.
      3. $Events.3.words.
    What does the cache hold now?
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
      say: Nothing. Ben loaded the old $old, but Ann's delete came later, so it either removed the entry or blocked his fill.
    - choice: $old
      when: {cache: price, holds: $old}
      say: The old $old. Ben loaded it before $source.at had applied Ann's write, and the cache accepted his fill after her delete.
    - choice: $new
      when: {cache: price, holds: $new}
      say: The new $new. Ben loaded it from the primary, after Ann's commit.
  rule: A delete removes a value that is already cached. $fill.rule

- title: Two writers and a cache
  vary:
    chosen: {pick: 2, of: [12, 14, 15, 17, 18, 20]}
    prices: {order: $chosen}
    policy: [{value: set, words: puts its new price into the cache}, {value: delete, words: deletes the cache entry}]
    arrival: {order: [ann, ben]}
  ask: >
    After each commit, the writer $policy.words. Ann commits $prices.1, and then Ben commits $prices.2. $Arrival.1's message reaches
    the cache first, and $Arrival.2's second. Then Cleo reads through the cache, which loads from the primary on a miss. What does she get?
  preset:
    system: postgres
    cluster: &cluster {replicas: [db1, db2], replication: {postgres: {apply: 1ms}}}
    network: {latency: 1ms}
    cache: {latency: 200ms, on_write: $policy.value, load_from: db1}
    clients: &clients [{name: ann}, {name: ben}, {name: cleo}]
    data: {price: 10}
  then:
    - for: write
      in: [{by: ann, value: $prices.1}, {by: ben, value: $prices.2}]
      do:
        - cache: {do: hold, message: invalidation, of: $write.by}
        - write: {by: $write.by, key: price, value: $write.value}
        - pause: 400ms
    - {for: writer, in: $arrival, do: [cache: {do: deliver, message: invalidation, of: $writer}, pause: 400ms]}
    - read: {by: cleo, key: price}
      claim: {replica: db1, key: price, holds: $prices.2}
  outcome:
    - choice: $prices.1
      when: {read: last, returns: $prices.1}
      say: Cleo gets the old $prices.1. Ann's message arrived last and replaced Ben's $prices.2 in the cache, although the database holds $prices.2.
    - choice: $prices.2
      when: {read: last, returns: $prices.2}
      say: Cleo gets $prices.2, which is what the database holds.
  rule: Two new values can reach the cache in the wrong order. Two deletes have the same effect in either order.

- title: How long does the old price stay?
  vary:
    lag: {from: 3, to: 6}
    ttl: {from: 4, to: 10, step: 2}
    miss: {from: 1, to: 8, except: $lag}
    first: {from: $(miss + 1), to: $(miss + ttl + 2), except: [$(miss + ttl), $lag]}
    second: {from: $(first + 1), to: $(first + 5), except: [$(miss + ttl), $(first + ttl), $lag]}
  ask: >
    A cache has a TTL of $ttl s, and it is filled from a standby that is $lag s behind. At 0 s, Ann changes the price from 10 to 12 and
    deletes the cache entry. The only reads are Ben's at $miss s, Cleo's at $first s and Dora's at $second s. Which of Cleo and Dora get the new price?
  preset:
    system: postgres
    cluster: {replicas: [db1, db2], replication: {postgres: {apply: $(lag)s}}}
    network: {latency: 1ms}
    cache: {latency: 20ms, ttl: $(ttl)s, load_from: db2}
    clients: [{name: ann}, {name: ben}, {name: cleo}, {name: dora}]
    data: {price: 10}
  then:
    - write: {by: ann, key: price, value: 12}
    - {at: $(miss)s, read: {by: ben, key: price}}
    - {at: $(first)s, read: {by: cleo, key: price}}
    - at: $(second)s
      read: {by: dora, key: price}
      claim: {any: [{stale_reads: 0}, {read: last, by: ben, outcome: stale}]}
  outcome:
    - choice: both
      when: {stale_reads: {at_most: 1}}
      say: Both get 12. When Cleo reads, the cache has no old entry, and the standby has applied the write.
    - choice: only Dora
      when: {read: last, returns: 12}
      say: Only Dora gets 12. Ben filled the cache with the old 10 at $miss s, and that entry expired at $(miss + ttl) s.
    - choice: neither
      say: Both get the old 10. Ben loaded it from the standby at $miss s, and that entry stays in the cache until $(miss + ttl) s.
  rule: An old value can be loaded until the standby catches up, and it then stays for a whole TTL. So it can last for the lag plus the TTL.

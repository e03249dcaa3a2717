# The problems after `laggard lesson ring`. docs/problems.md describes their form.

- title: Where does the key live?
  vary:
    order: {order: [ams, ber, par, rom, lis]}
    n: {from: 2, to: 3}
    # A key's position depends on how many keys were created before it.
    count: {from: 0, to: 6}
    earlier: {first: $count, of: [name, city, age, plan, lang, font]}
    key: [price, stock, title]
    from_1: {first: $n, of: [$order.1, $order.2, $order.3]}
    from_2: {first: $n, of: [$order.2, $order.3, $order.4]}
    from_3: {first: $n, of: [$order.3, $order.4, $order.5]}
    from_4: {first: $n, of: [$order.4, $order.5, $order.1]}
    from_5: {first: $n, of: [$order.5, $order.1, $order.2]}
  ask: >
    N = $n. On a ring of 360°, $order.1 is at $at1°, $order.2 at $at2°, $order.3 at $at3°, $order.4 at $at4° and $order.5 at $at5°.
    A new key, "$key", hashes to $position°. Which replicas own it?
  preset:
    cluster: {replicas: $order, replication: {leaderless: {n: $n}}}
    network: {latency: 100ms}
    clients: [{name: ann}]
    data: {cart: tea}
  then:
    - {for: name, in: [$earlier, $key], do: {new_key: $name}}
    - write: {key: $key, value: 12}
    - pause: 600ms
  measure:
    after:
      position: {position: $key}
      at1: {position: $order.1}
      at2: {position: $order.2}
      at3: {position: $order.3}
      at4: {position: $order.4}
      at5: {position: $order.5}
  outcome:
    - for: group
      in: [{owners: $from_1}, {owners: $from_2}, {owners: $from_3}, {owners: $from_4}, {owners: $from_5}]
      do:
        choice: $group.owners
        when: {all: [{for: replica, in: $group.owners, do: {replica: $replica, key: $key, holds: 12}}]}
        say: Going around the ring from $position°, the first replica is $group.owners.1. So the $n owners are $group.owners.
  rule: A key belongs to the first N replicas that follow its position. After 360°, the ring continues at 0°.

- title: Which keys move?
  vary:
    order: {order: [ams, ber, par, lis]}
    n: {from: 1, to: 2}
    next: $order
    keys: {pick: 2, of: [cart, name, price, city]}
  ask: >
    N = $n. On a ring of 360°, $order.1 is at $at1°, $order.2 at $at2°, $order.3 at $at3° and $order.4 at $at4°.
    The key "$keys.1" is at $key1°, and "$keys.2" is at $key2°. A new replica, rom, joins at $joined°. Which of these two keys does rom get?
  preset:
    cluster: {replicas: $order, replication: {leaderless: {n: $n}}}
    network: {latency: 100ms}
    clients: [{name: ann}]
    data: {cart: 1, name: 1, price: 1, city: 1}
  then: [add_replica: {name: rom, before: $next}, until: settled]
  measure:
    after:
      key1: {position: $keys.1}
      key2: {position: $keys.2}
      joined: {position: rom}
      at1: {position: $order.1}
      at2: {position: $order.2}
      at3: {position: $order.3}
      at4: {position: $order.4}
  outcome:
    - choice: both
      when: {all: [{for: key, in: $keys, do: {replica: rom, key: $key, holds: 1}}]}
      say: rom gets both keys, because it is now one of their owners.
    - for: key
      in: $keys
      do:
        choice: only "$key"
        when: {replica: rom, key: $key, holds: 1}
        say: rom gets only "$key". It is not among the first N replicas after the other key.
    - choice: neither
      say: rom gets neither key, because it is not among the first N replicas after either of them.
  rule: A new replica gets a key only if it is among the first N replicas after that key. All other keys stay where they are.

- title: Local quorums
  vary:
    in_europe: {from: 2, to: 3}
    in_america: {from: 2, to: 3}
    europe: {first: $in_europe, of: [ams, ber, par]}
    america: {first: $in_america, of: [nyc, sfo, chi]}
    write: &level
      - {value: local_quorum, words: a local quorum, rule: a majority of the local copies}
      - {value: quorum, words: a majority of all copies, rule: a majority of all copies}
    read: *level
    n: $(in_europe + in_america)
    counts: A majority of all $n copies is $(n / 2 + 1). Europe has $in_europe of them, and America has $in_america.
  ask: >
    A key has $in_europe copies in Europe and $in_america in America, and a partition separates the two data centres. Ann writes in
    Europe and waits for $write.words. Then Ben reads in America and waits for $read.words. Whose request succeeds?
  preset:
    cluster:
      replicas:
        - {for: name, in: $europe, do: {name: $name, zone: eu}}
        - {for: name, in: $america, do: {name: $name, zone: us}}
      replication:
        leaderless: {n: {eu: $in_europe, us: $in_america}, write: $write.value, read: $read.value, timeout: 1s}
    network: {latency: 100ms}
    clients: [{name: ann, at: ams}, {name: ben, at: nyc}]
    data: {price: 10}
    script: [partition: [$europe, $america]]
  then:
    - write: {by: ann, key: price, value: 12}
    - pause: 1100ms
    - read: {by: ben, key: price}
      show: operations
      claim: {any: [{read: last, outcome: error}, {read: last, returns: 10}]}
  outcome:
    - choice: both
      when: {timed_out: 0}
      say: Both succeed, because each of them finds enough copies on their own side. Ben reads the old 10, since Ann's write cannot reach America.
    - {choice: neither, when: {timed_out: 2}, say: Neither. $counts}
    - {choice: only Ann's, when: {write: last, outcome: ok}, say: Only Ann's. $counts}
    - {choice: only Ben's, when: {read: last, outcome: ok}, say: Only Ben's. $counts}
  rule: Ann needs $write.rule, and Ben needs $read.rule. Only the copies on their own side can answer.

# The problems after `laggard lesson ring`. docs/problems.md describes their form.

- title: Local quorums
  vary:
    in_europe: {from: 2, to: 3}
    in_america: {from: 2, to: 3}
    europe: {first: $in_europe, of: [ams, ber, par]}
    america: {first: $in_america, of: [nyc, sfo, chi]}
    write: &level [{value: local_quorum, words: a local quorum}, {value: quorum, words: a quorum of all copies}]
    read: *level
    n: $(in_europe + in_america)
    counts: A quorum of all $n copies is $(n / 2 + 1). Europe has $in_europe of them, and America has $in_america.
  ask: >
    A key has $in_europe copies in Europe and $in_america in America, and a partition separates these data centres. Ann writes in
    Europe, and waits for $write.words. Then Ben reads in America, and waits for $read.words. Whose request succeeds?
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
    - {read: {by: ben, key: price}, show: operations}
  outcome:
    - choice: both
      when: {timed_out: 0}
      say: Both succeed, and Ben reads the old 10. The two quorums have no replica in common.
    - {choice: neither, when: {timed_out: 2}, say: Neither. $counts}
    - {choice: only Ann's, when: {write: last, outcome: ok}, say: Only Ann's. $counts}
    - {choice: only Ben's, when: {read: last, outcome: ok}, say: Only Ben's. $counts}

# The problems after `laggard lesson lag`. docs/problems.md describes their form.

- title: The time to consistency
  vary:
    to_bern: {from: 60, to: 900, step: 30}
    to_cork: {from: 60, to: 900, step: 30}
    to_perth: {from: 60, to: 900, step: 30}
    w: {from: 1, to: 3}
    links:
      all: [{to: bern, ms: $to_bern}, {to: cork, ms: $to_cork}, {to: perth, ms: $to_perth}]
    sum: $(to_bern + to_cork + to_perth)
  ask: >
    From Rome, a message takes $to_bern ms to Bern, $to_cork ms to Cork and $to_perth ms to Perth. Ann writes in
    Rome with W = $w. How long does it take until all four replicas agree?
  preset:
    cluster: {replicas: [rome, bern, cork, perth], replication: {leaderless: {n: 4, write: $w}}}
    network:
      latency: $(to_bern)ms
      links: [{for: link, in: $links, do: {between: [rome, $link.to], latency: $(link.ms)ms}}]
    clients: [{name: ann}]
    data: {price: 10}
  then: [write: {key: price, value: 12}, until: converged]
  outcome:
    - for: link
      in: $links
      do:
        choice: $link.ms ms
        when: {elapsed: {at_least: $(link.ms)ms, at_most: $(link.ms)ms}}
        say: They agree after $link.ms ms, when the write reaches $Link.to. All copies travel at the same time, so the slowest one sets the time.
    - $(sum / 3) ms
    - $sum ms

- title: How long must a reader wait?
  vary:
    usual: {from: 100, to: 400, step: 50}
    longest: {from: 500, to: 2900, step: 200}
    network:
      - {words: No message is ever lost, worst: the write takes its longest time, steps: []}
      - {words: Every message arrives, worst: the write takes its longest time, steps: []}
      - {words: A partition may cut Perth off, worst: a partition stops the write, steps: [isolate: perth]}
  ask: >
    A message from Rome to Perth usually takes $usual ms, and at most $longest ms if it arrives. $network.words.
    Ann writes in Rome with W = 1. What is the shortest wait after which Dora is sure to read it in Perth with R = 1?
  # A faster message can only help, so the worst case decides.
  least: {setting: {from: 1, to: 3}, choice: $setting s, none: no wait is enough}
  preset:
    cluster: {replicas: [rome, perth]}
    network: {latency: $(usual)ms}
    clients: [{name: ann, at: rome}, {name: dora, at: perth}]
    data: {price: 10}
  then:
    - set: {latency: $(longest)ms}
    - $network.steps
    - write: {by: ann, key: price, value: 12}
    - pause: $(setting)s
    - read: {by: dora, key: price}
  test:
    that: {read: last, returns: 12}
    holds: In the worst case, $network.worst. Even then, Dora reads the new 12 after $setting s.
    fails: In the worst case, $network.worst. After $setting s, Dora still reads the old 10.
  rule: The usual lag guarantees nothing. Waiting is safe only if the lag has a limit, and a partition can last indefinitely.

- title: The chance of a stale read
  vary:
    n: {from: 3, to: 5}
    all: {first: $n, of: [rome, bern, cork, lima, perth]}
    behind_count: {from: 1, to: $(n - 2)}
    behind: {pick: $behind_count, of: $all, except: rome}
    readers: {from: 2, to: 6}
  ask: >
    Ann's new price is still missing at $behind_count of the $n replicas. At this moment $readers people read, each from
    one replica that is picked at random. What is the chance that at least one of them gets the old price?
  chance: {tries: $readers}
  search: {asked: $all}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n}}}
    network:
      latency: 100ms
      links: [{for: replica, in: $behind, do: {between: [rome, $replica], latency: 1s}}]
    clients: [{name: ann}, {name: ben}]
    data: {price: 10}
    script: [write: {by: ann, key: price, value: 12}, pause: 400ms]
  then: [read: {by: ben, at: $asked, key: price}]
  test:
    that: {read: last, returns: 10}
    holds: Ben happens to read from $Asked and gets the old 10. For each reader, the chance of that is $behind_count in $n.
    fails: Ben happens to read from $Asked and gets the new 12.
  rule: >
    One reader gets the new price with a chance of $(n - behind_count)/$n. So the chance that not all $readers do
    is 1 - ($(n - behind_count)/$n)^$readers.

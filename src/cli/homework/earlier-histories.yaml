# The problems after `laggard lesson histories`. docs/problems.md describes their form.

- title: A history of one key
  vary:
    value: {from: 1, to: 9}
    level: [one, all]
    readers: {order: [ben, ben, cleo, cleo]}
    # Lima receives the write at once, and Rome after the last read.
    first: &replica [lima, rome]
    second: *replica
    third: *replica
  ask: >
    At first x is 0. Ann writes $value, and the others read as the bars show. What is the strongest of these models
    that the history satisfies?
  preset:
    cluster: &cluster {replicas: [oslo, lima, rome], replication: {leaderless: {write: $level, timeout: 5s}}}
    network: &network {latency: 100ms, links: [{from: oslo, to: rome, latency: 1900ms}]}
    clients: &clients [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {x: 0}
    script:
      - {write: {by: ann, key: x, value: $value}, show: operations}
      - {after: 400ms, read: {by: $readers.1, at: $first, key: x}}
      - {after: 400ms, read: {by: $readers.2, at: $second, key: x}}
      - {after: 400ms, read: {by: $readers.3, at: $third, key: x}}
      - until: {write: last, by: ann, outcome: ok}
  outcome:
    - choice: linearizable
      when: {history: linearizable}
      say: Linearizable. There is a moment within Ann's bar before which every read returns 0, and after which every read returns $value.
    - choice: causal
      when: {history: causal}
      say: Causal. A read returns 0 after Ann's OK or after a read of $value, which is impossible with one copy. But no reader goes back from $value to 0.
    - choice: neither
      when: {not: {history: causal}}
      say: Neither. The same client reads $value and then 0. Even in a causal history, a client keeps what it has seen.

- title: A history of two keys
  vary:
    value: {from: 1, to: 4}
    reply: {from: 5, to: 9}
    level: [one, all]
    ben: {order: [read: {by: ben, key: x}, write: {by: ben, key: "y", value: $reply}]}
    asked: *replica
    cleo: {order: [read: {by: cleo, key: "y"}, read: {by: cleo, at: $asked, key: x}]}
  ask: >
    At first x and y are 0. Ann writes x = $value, Ben writes y = $reply, and the bars show all reads. What is the
    strongest of these models that the history satisfies?
  preset:
    cluster: *cluster
    network: *network
    clients: *clients
    data: {x: 0, "y": 0}
    script:
      - {write: {by: ann, key: x, value: $value}, show: operations}
      - {for: step, in: [$ben, $cleo], do: [pause: 400ms, $step]}
      - until: {write: last, by: ann, outcome: ok}
  outcome:
    - choice: linearizable
      when: {history: linearizable}
      say: Linearizable. If each write takes effect at the start of its bar, every read returns the latest value of its key.
    - choice: causal
      when: {history: causal}
      say: Causal. Cleo reads x = 0 after Ben has read $value, which is impossible with one copy. But nothing that she has seen depends on x = $value.
    - choice: neither
      when: {not: {history: causal}}
      say: Neither. Ben read x = $value before he wrote y. Cleo has seen his y, so she must see x = $value too, but she reads 0.

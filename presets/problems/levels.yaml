# The problems after `laggard lesson levels`. docs/problems.md describes their form.

- title: Which level suits the data?
  vary:
    size: [{replicas: [oslo, lima, rome], last: rome}, {replicas: [oslo, lima, rome, bern, cork], last: cork}]
    all: {all: $size.replicas}
    n: $all.count
    thing: [a balance, a stock count, a credit limit]
    levels: {all: [{name: ONE, needs: 1}, {name: QUORUM, needs: $(n / 2 + 1)}, {name: ALL, needs: $n}]}
    need:
      - words: Likes are a counter that merges. A read may be stale, but no like may be lost once the replicas have converged. Reads and writes use the same level
        data: {counter: 100}
        reads_at_one: 0
        steps: [increment: {by: ann, key: x}, increment: {by: zoe, key: x}, until: converged]
        test: {replica: oslo, key: x, holds: 102}
        holds: Ann and Zoe add a like at the same time, and the counter merges both
        fails: a like is lost
        rule: A counter that merges keeps the likes of every replica. If reads may be stale, a write needs only ONE.
      - words: A read of $thing must never miss an acknowledged write. Reads and writes use the same level
        data: 100
        reads_at_one: 0
        steps: &write_and_read [write: {by: ann, key: x, value: 80}, until: {write: last, outcome: ok}, read: {by: zoe, key: x}]
        test: &is_fresh {read: last, returns: 80}
        rule: Reads that must be current need R + W > N. If both use the same level, each must reach more than half of the replicas.
        holds: Ann writes 80, and Zoe's read reaches at least one replica that has it
        fails: Ann writes 80 and gets her OK, but Zoe still reads the old 100
      - words: A read of $thing must never miss an acknowledged write. Reads must be fast, so they always use ONE
        data: 100
        reads_at_one: 1
        steps: *write_and_read
        test: *is_fresh
        rule: Reads that must be current need R + W > N. A read at ONE may ask any replica, so a write must wait for ALL.
        holds: Ann writes 80 and waits for every replica, so Zoe can read it at any of them
        fails: Ann writes 80 and gets her OK, but Zoe still reads the old 100
      - words: Clients change $thing by reading it and writing the new value. No change may be lost. Reads and writes use the same level
        data: 100
        reads_at_one: 0
        steps:
          - {read: {by: ann, key: x}, claim: {read: last, returns: 100}}
          - {read: {by: zoe, key: x}, claim: {read: last, returns: 100}}
          - write: {by: ann, key: x, value: 80}
          - until: {write: last, outcome: ok}
          - write: {by: zoe, key: x, value: 70}
          - until: converged
            claim: {any: [{replica: oslo, key: x, holds: 70}, {replica: oslo, key: x, holds: 80}]}
        test: {replica: oslo, key: x, holds: 50}
        rule: No level stops two clients from reading the same value. To read, change and write safely, use a conditional write.
        holds: both changes are kept
        fails: Ann and Zoe both read 100. Ann subtracts 20 and Zoe subtracts 30, but one of the two writes overwrites the other
  ask: N = $n, and any message may be slow. $need.words. What is the lowest write level that is enough?
  least: {setting: $levels, choice: $setting.name, none: no level is enough}
  # In the worst case, the write is slow to reach the replicas that it does not wait for.
  search:
    have: {first: $setting.needs, of: $all}
    lack: {all: $all, except: $have}
    r: $(setting.needs - need.reads_at_one * setting.needs + need.reads_at_one)
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, timeout: 5s}}}
    network: {latency: 200ms}
    clients: [{name: ann, at: oslo}, {name: zoe, at: $size.last}]
    data: {x: $need.data}
  then:
    - set: {write: $setting.needs, read: $r}
    - {for: replica, in: $lack, do: {set: {link: {from: oslo, to: $replica}, latency: 1500ms}}}
    - $need.steps
  test:
    that: $need.test
    holds: At $setting.name, $need.holds.
    fails: At $setting.name, $need.fails.
  rule: $need.rule

- title: The lowest level for writes
  vary:
    n: {from: 3, to: 5}
    all: {first: $n, of: [oslo, lima, rome, bern, cork]}
    levels: {all: [{name: ONE, needs: 1}, {name: QUORUM, needs: $(n / 2 + 1)}, {name: ALL, needs: $n}]}
    r: {from: 1, to: $n}
  ask: >
    N = $n, and each read of a balance waits for $r of the replicas. No read may miss an acknowledged write, however slow
    a message is. What is the lowest write level that is enough?
  least: {setting: $levels, choice: $setting.name}
  search:
    have: {first: $setting.needs, of: $all}
    lack: {all: $all, except: $have}
    asked: {pick: $r, of: $all}
    silent: {all: $all, except: $asked}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, read: $r}}}
    network: {latency: 200ms, reorder: true}
    clients: [{name: ann}, {name: zoe}]
    data: {balance: 100}
  then:
    - set: {write: $setting.needs}
    - {for: replica, in: $lack, do: {set: {link: {from: oslo, to: $replica}, latency: 2s}}}
    - write: {by: ann, key: balance, value: 80}
    - until: {write: last, outcome: ok}
      claim:
        all:
          - {for: replica, in: $have, do: {replica: $replica, key: balance, holds: 80}}
          - {for: replica, in: $lack, do: {replica: $replica, key: balance, holds: 100}}
    - set: {latency: 200ms}
    - {for: replica, in: $silent, do: {set: {link: {from: $replica, to: $asked.1}, latency: 2s}}}
    - read: {by: zoe, at: $asked.1, key: balance}
  test:
    that: {read: last, returns: 80}
    holds: At $setting.name, $have.count of the $n replicas have the write. Zoe hears from $r of the $n and gets 80.
    fails: At $setting.name, the write has reached only $Have. Zoe reads from $Asked and gets the old 100.
    cases: possible reads
  rule: R + W > N needs a W of at least $(n - r + 1). With $n replicas, ONE is 1, QUORUM is $(n / 2 + 1), and ALL is $n.

- title: The cost of a level
  vary:
    nearest: {from: 10, to: 30, step: 10}
    near: {from: 40, to: 70, step: 10}
    far: {from: 80, to: 120, step: 10}
    farthest: {from: 130, to: 190, step: 10}
    ms: {order: [$nearest, $near, $far, $farthest]}
    links: {all: [{to: lima, ms: $ms.1}, {to: rome, ms: $ms.2}, {to: bern, ms: $ms.3}, {to: cork, ms: $ms.4}]}
    level:
      - {name: QUORUM, value: quorum, needs: 3}
      - {name: ALL, value: all, needs: 5}
  ask: >
    N = 5. A round trip from Oslo takes $(2 * ms.1) ms to Lima, $(2 * ms.2) ms to Rome, $(2 * ms.3) ms to Bern and $(2 * ms.4) ms to Cork.
    Ann writes in Oslo at $level.name, and Oslo's own copy counts as one acknowledgement. How long does she wait for her OK?
  preset:
    cluster: {replicas: [oslo, lima, rome, bern, cork], replication: {leaderless: {n: 5, write: $level.value}}}
    network:
      latency: $(far)ms
      links: [{for: link, in: $links, do: {between: [oslo, $link.to], latency: $(link.ms)ms}}]
    clients: [{name: ann}]
    data: {balance: 100}
  then: [write: {key: balance, value: 80}, until: {write: last, outcome: ok}]
  outcome:
    - for: link
      in: $links
      do:
        choice: $(2 * link.ms) ms
        when: {write: last, took: {at_least: $(2 * link.ms)ms, at_most: $(2 * link.ms)ms}}
        say: $level.name needs $level.needs of the 5 replicas, and Oslo is one of them. The last acknowledgement that it needs comes from $Link.to.
  rule: All copies are sent at the same time. A write waits for the slowest of the replicas that it needs, and not for the others.

# The problems after `laggard lesson copies`. docs/problems.md describes their form.

- title: Which side can write?
  vary:
    n: {from: 3, to: 5}
    all: {first: $n, of: [oslo, lima, rome, bern, cork]}
    size: {from: 1, to: $(n - 1)}
    left: {first: $size, of: $all}
    right: {all: $all, except: $left}
    level:
      - {words: at level ONE, value: one, needs: 1}
      - {words: with W = 2, value: 2, needs: 2}
      - {words: with W = 3, value: 3, needs: 3}
      - {words: at level QUORUM, value: quorum, needs: $(n / 2 + 1)}
      - {words: at level ALL, value: all, needs: $n}
    counts: A write needs $level.needs of the $n replicas. Ann's side has $left.count, and Ben's has $right.count.
  ask: >
    N = $n. A partition separates $Left from $Right. Ann writes in Oslo and Ben in $Right.1, both $level.words.
    Who gets an OK?
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $level.value, timeout: 1s}}}
    network: {latency: 200ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: $right.1}]
    data: {price: 10}
    script: [partition: [$left, $right]]
  then:
    - write: {by: ann, key: price, value: 12}
    - write: {by: ben, key: price, value: 15}
    - pause: 1100ms
  outcome:
    - {choice: both, when: {timed_out: 0}, say: Both get an OK. $counts}
    - {choice: neither, when: {timed_out: 2}, say: Neither gets an OK. $counts}
    - {choice: only Ann, when: {write: last, by: ann, outcome: ok}, say: Only Ann gets an OK. $counts}
    - {choice: only Ben, when: {write: last, by: ben, outcome: ok}, say: Only Ben gets an OK. $counts}
  rule: These replicas notice a crash, but not a partition. So a side that is too small stores the write, but cannot acknowledge it.

- title: Copies for a quorum
  vary:
    failing: {from: 1, to: 3}
    lowest: {from: $failing, to: $(2 * failing)}
  ask: >
    A store has one copy today, and it writes at level QUORUM. It will keep each copy on a separate machine, and it must survive the failure of
    any $failing of these machines. What is the smallest number of copies that is enough?
  least: {setting: {from: $(lowest + 1), to: $(lowest + 4)}, choice: N = $setting, shown: 1}
  # All replicas are alike, so it does not matter which of them fail.
  search:
    all: {first: $setting, of: [oslo, lima, rome, bern, cork, pune, kyiv]}
    down: {first: $failing, of: [lima, rome, bern]}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $setting, write: quorum}}}
    network: {latency: 200ms}
    clients: [{name: ann}]
    data: {price: 10}
  then:
    - {for: replica, in: $down, do: [crash: $replica, pause: 300ms]}
    - write: {key: price, value: 12}
    - {pause: 500ms, claim: {any: [{write: last, outcome: ok}, {refused: 1}]}}
  test:
    that: {write: last, outcome: ok}
    holds: A quorum of $setting copies is $(setting / 2 + 1). With $failing down, $(setting - failing) are left, and Ann gets an OK.
    fails: A quorum of $setting copies is $(setting / 2 + 1). With $failing down, too few are left, and Ann's request is refused.
  rule: More than half of the copies must be left. To survive f failed machines at QUORUM, a store needs 2f + 1 copies.

- title: How often does it work?
  vary:
    uptime: {from: 60, to: 95, step: 5}
    downtime: $(100 - uptime)
    copies: {from: 2, to: 4}
    level:
      - {name: ONE, value: one, n: $copies, sum: "ONE fails only if all are down, so its chance is 1 - ($downtime %)^$copies"}
      - {name: ALL, value: all, n: $copies, sum: "ALL needs every machine, so its chance is ($uptime %)^$copies"}
      - name: QUORUM
        value: quorum
        n: 3
        sum: QUORUM works if all are up, or if just one of the three is down. The chance is ($uptime %)^3 + 3 × ($uptime %)^2 × $downtime %
    all: {first: $level.n, of: [oslo, lima, rome, bern]}
  ask: >
    N = $level.n. Each machine is up $uptime % of the time, independently of the others. Ann can use any machine
    that is up. What is the chance that her write at level $level.name succeeds?
  chance: {tries: 1}
  search:
    up: {percent: $uptime, of: $all}
    down: {all: $all, except: $up}
    tried: {all: [$up, $down]}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $level.n, write: $level.value}}}
    network: {latency: 200ms}
    clients: [{name: ann}]
    data: {price: 10}
  then:
    - {for: replica, in: $down, do: {crash: $replica}}
    - write: {at: $tried.1, key: price, value: 12}
    - pause: 500ms
  test:
    that: {write: last, outcome: ok}
    holds: With $up.count of $level.n machines up, the write succeeds. That is the minimum for $level.name.
    fails: With $up.count of $level.n machines up, the write fails.
  rule: $level.sum.

- title: More copies, fresher reads?
  vary:
    n: {from: 3, to: 7}
    w: {from: 1, to: 2}
    all: {first: $n, of: [oslo, lima, rome, bern, cork, pune, kyiv]}
    have: {first: $w, of: $all}
    lack: {all: $all, except: $have}
  ask: >
    N = $n and W = $w. Ann writes. When she gets her OK, only the replicas that she waited for have the write.
    Just then Ben reads at level ONE, from a random replica. What is the chance that his read is stale?
  chance: {tries: 1}
  search: {asked: $all}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $w}}}
    network:
      latency: 200ms
      links: [{for: replica, in: $lack, do: {between: [oslo, $replica], latency: 1s}}]
    clients: [{name: ann}, {name: ben}]
    data: {price: 10}
  then:
    - write: {by: ann, key: price, value: 12}
    - until: {write: last, outcome: ok}
      claim:
        all:
          - {for: replica, in: $have, do: {replica: $replica, key: price, holds: 12}}
          - {for: replica, in: $lack, do: {replica: $replica, key: price, holds: 10}}
    - read: {by: ben, at: $asked, key: price}
  test:
    that: {read: last, stale: true}
    holds: Ben happens to read from $Asked and gets the old 10. The write is missing at $lack.count of the $n replicas.
    fails: Ben happens to read from $Asked and gets the new 12.
  rule: The chance is (N - W) / N, here $lack.count/$n. With the same W, each additional copy makes such a stale read more likely.

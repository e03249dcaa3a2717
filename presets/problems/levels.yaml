# The problems after `laggard lesson levels`. docs/problems.md describes their form.

- title: The lowest level for writes
  vary:
    n: {from: 3, to: 5}
    all: {first: $n, of: [oslo, lima, rome, bern, cork]}
    levels: {all: [{name: ONE, needs: 1}, {name: QUORUM, needs: $(n / 2 + 1)}, {name: ALL, needs: $n}]}
    r: {from: 1, to: $n}
  ask: >
    N = $n, and each read of a balance waits for $r of the replicas. No read may miss an acknowledged write, however slow
    a message is. Which is the lowest level for writes that is enough?
  least: {setting: $levels, choice: $setting.name}
  search:
    have: {first: $setting.needs, of: $all}
    lack: {all: $all, except: $have}
    asked: {pick: $r, of: $all}
    silent: {all: $all, except: $asked}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $setting.needs, read: $r}}}
    network: {latency: 200ms, reorder: true}
    clients: [{name: ann}, {name: zoe}]
    data: {balance: 100}
  then:
    - {for: replica, in: $lack, do: {set: {link: {from: oslo, to: $replica}, latency: 2s}}}
    - write: {by: ann, key: balance, value: 80}
    - until: {write: last, outcome: ok}
    - set: {latency: 200ms}
    - {for: replica, in: $silent, do: {set: {link: {from: $replica, to: $asked.1}, latency: 2s}}}
    - read: {by: zoe, at: $asked.1, key: balance}
  test:
    that: {read: last, returns: 80}
    holds: At $setting.name, the write is at $have.count of the $n. Zoe hears from $Asked, and gets 80.
    fails: At $setting.name, the write is only at $Have. Zoe hears from $Asked, and gets the old 100.
    cases: choices of replicas
  rule: R + W > N needs a W of at least $(n - r + 1). With $n replicas, ONE is 1, QUORUM is $(n / 2 + 1), and ALL is $n.

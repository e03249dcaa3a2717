# The problems after `laggard lesson quorum`. docs/problems.md describes their form.

- title: What can the read return?
  vary:
    n: {from: 3, to: 5}
    w: {from: 1, to: $(n - 1)}
    r: {from: $(n - w), to: $(n - w + 1)}
    old: {from: 10, to: 49}
    new: {from: 50, to: 99}
    all: &all {first: $n, of: [oslo, lima, rome, bern, cork]}
    # The worst case is that no more than W replicas have the write.
    have: &have {first: $w, of: $all}
    lack: &lack {all: $all, except: $have}
  ask: >
    N = $n, W = $w and R = $r. Ann changes a price from $old to $new, and gets her OK. Then Ben reads at any
    replica. Any message may be slow. What can his read return?
  possible: {always: only $new, sometimes: $old or $new}
  search:
    asked: {pick: $r, of: $all}
    silent: {all: $all, except: $asked}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $w, read: $r}}}
    network: &network {latency: 200ms, reorder: true}
    clients: &clients [{name: ann}, {name: ben}]
    data: {price: $old}
  then:
    - &write_is_slow {for: replica, in: $lack, do: {set: {link: {from: oslo, to: $replica}, latency: 2s}}}
    - write: {by: ann, key: price, value: $new}
    - until: {write: last, outcome: ok}
    - set: {latency: 200ms}
    - &others_are_slow {for: replica, in: $silent, do: {set: {link: {from: $replica, to: $asked.1}, latency: 2s}}}
    - read: {by: ben, at: $asked.1, key: price}
  test: &is_fresh
    that: {read: last, returns: $new}
    holds: The write has reached $Have. Ben reads from $Asked and gets $new.
    fails: The write has reached only $Have. With R = $r, Ben reads from $Asked and gets the old $old.
    cases: possible reads
  rule: A read is sure to see an acknowledged write only if R + W > N. Here R + W is $(r + w), and N is $n.

- title: The smallest safe R
  vary:
    n: {from: 3, to: 5}
    w: {from: 1, to: $n}
    later: {from: 1, to: $n, except: $w}
    old: {from: 10, to: 49}
    new: {from: 50, to: 99}
    all: *all
    have: *have
    lack: *lack
  ask: >
    N = $n. Ann writes $new with W = $w, and gets her OK. Then the store is set to W = $later for future writes, and
    Ben reads. Any message may be slow. What is the smallest R with which he is sure to get $new?
  least: {setting: {from: 1, to: $n}, choice: R = $setting}
  search:
    r: $setting
    asked: {pick: $r, of: $all}
    silent: {all: $all, except: $asked}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $w}}}
    network: *network
    clients: *clients
    data: {price: $old}
  then:
    - *write_is_slow
    - write: {by: ann, key: price, value: $new}
    - until: {write: last, outcome: ok}
    - set: {latency: 200ms, write: $later, read: $r}
    - *others_are_slow
    - read: {by: ben, at: $asked.1, key: price}
  test: *is_fresh
  rule: R + W > N must hold for the W with which the value was written. The value is sure to be on $w of the $n replicas, so R must be at least $(lack.count + 1).

- title: Read, add, write
  vary:
    start: {from: 100, to: 400, step: 100}
    people: {order: [ann, ben]}
    one: $people.1
    two: $people.2
    a: {from: 10, to: 90, step: 10}
    b: {from: 10, to: 90, step: 10, except: $a}
    level: [{name: QUORUM, value: quorum}, {name: ALL, value: all}]
    first_write: {all: [write: {by: $one, key: savings, value: $(start + a)}, pause: 400ms]}
    second_write: {all: [write: {by: $two, key: savings, value: $(start + b)}, pause: 400ms]}
    early_read: {all: [{read: {by: $two, key: savings}, claim: {read: last, returns: $start}}, pause: 100ms]}
    order:
      - words: $Two reads, $One writes, and $Two writes
        steps: [$early_read, $first_write, $second_write]
      - words: $Two reads, $Two writes, and $One writes
        steps: [$early_read, $second_write, $first_write]
      - words: $One writes, $Two reads, and $Two writes
        steps:
          - $first_write
          - {read: {by: $two, key: savings}, claim: {read: last, returns: $(start + a)}}
          - write: {by: $two, key: savings, value: $(start + a + b)}
          - pause: 400ms
  ask: >
    The savings are $start, and each write replaces the value. $One adds $a and $Two adds $b. Each of them reads the savings and then
    writes the sum, at level $level.name. First $One reads. Then $order.words. What does Cleo read afterwards?
  preset:
    cluster:
      replicas: [oslo, lima, rome]
      replication: {leaderless: {write: $level.value, read: $level.value}}
    network: {latency: 100ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {savings: $start}
  then:
    - {read: {by: $one, key: savings}, show: operations}
    - pause: 100ms
    - $order.steps
    - read: {by: cleo, key: savings}
  outcome:
    - choice: $(start + a)
      when: {read: last, returns: $(start + a)}
      say: Both read $start, and $One writes last. So $Two's $b is overwritten. This is a lost update, and even $level.name does not prevent it.
    - choice: $(start + b)
      when: {read: last, returns: $(start + b)}
      say: Both read $start, and $Two writes last. So $One's $a is overwritten. This is a lost update, and even $level.name does not prevent it.
    - choice: $(start + a + b)
      when: {read: last, returns: $(start + a + b)}
      say: $Two reads after $One's OK, and so gets $(start + a). In this order, both additions are kept.

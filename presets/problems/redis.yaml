# The problems after `laggard lesson redis`. docs/problems.md describes their form.

- title: What survives the failover?
  vary:
    items: {pick: 2, of: [tea, jam, rice, milk]}
    events:
      order:
        - {for: item, in: $items, do: {words: Ann writes $item, step: {write: {by: ann, key: order, value: $item}}}}
        - {for: replica, in: [redis2, redis3], do: {words: the link to $replica fails, step: {partition: {between: [redis1, $replica]}}}}
  ask: >
    A primary holds "none". It says OK at once, and replicates in 50 ms. At intervals of 400 ms, $events.1.words,
    $events.2.words, $events.3.words, and $events.4.words. Then the primary crashes, and the most current replica takes
    over. What does it hold?
  preset:
    system: redis
    cluster: {replicas: [redis1, redis2, redis3], replication: {primary: {failover: {after: 3s}}}}
    network: {latency: 50ms}
    clients: [{name: ann}]
    data: {order: none}
  then:
    - {for: event, in: $events, do: [$event.step, pause: 400ms]}
    - crash: redis1
    - until: {any: [{primary: redis2}, {primary: redis3}]}
    - pause: 2s
  outcome:
    - for: value
      in: [none, $items]
      do:
        choice: $value
        when:
          any: [{for: replica, in: [redis2, redis3], do: {all: [{primary: $replica}, {replica: $replica, key: order, holds: $value}]}}]
        say: The new primary holds "$value", which is what redis1 held when its last link failed.
  rule: By default, Redis says OK before any replica has the write. A write that has not reached the new primary is gone.

- title: How many replicas must have it?
  vary:
    count: {from: 3, to: 4}
    replicas: {first: $count, of: [redis2, redis3, redis4, redis5]}
    all: {all: [redis1, $replicas]}
    failing: {from: 1, to: $count}
  ask: >
    A Redis primary has $count replicas. With WAIT, Ann waits until some of them have her write. Right after that, any
    $failing of the $all.count machines may be destroyed. At least how many replicas must she wait for, so that a copy is left?
  least: {setting: {from: 1, to: $count}, choice: $setting}
  search:
    have: {first: $setting, of: $replicas}
    lack: {all: $replicas, except: $have}
    left: {pick: $(all.count - failing), of: $all}
    lost: {all: $all, except: $left}
  preset:
    system: redis
    cluster: {replicas: $all, replication: {primary: {acks: $setting}}}
    network: {latency: 200ms}
    clients: [{name: ann}]
    data: {order: none}
  then:
    - {for: replica, in: $lack, do: {partition: {between: [redis1, $replica]}}}
    - write: {key: order, value: tea}
    - until: {write: last, outcome: ok}
    - {for: machine, in: $lost, do: [pause: 300ms, destroy: $machine]}
  test:
    that: {any: [{for: machine, in: $left, do: {replica: $machine, key: order, holds: tea}}]}
    holds: Ann waits for the primary and $setting more. With $failing destroyed, a copy is left.
    fails: Ann waits for the primary and $setting more, and the others are cut off. All that have the tea are among the $failing destroyed.
    cases: sets of failures
  rule: One more machine must have the write than may be lost, and the primary counts. A failover must still pick a replica that has it.

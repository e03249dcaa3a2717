# The problems after `laggard lesson redis`. docs/problems.md describes their form.

- title: What survives the failover?
  vary:
    items: {pick: 2, of: [tea, jam, rice, milk]}
    events:
      order:
        - {for: item, in: $items, do: {words: Ann writes $item, step: {write: {by: ann, key: order, value: $item}}}}
        - {for: replica, in: [redis2, redis3], do: {words: the link to $replica fails, step: {partition: {between: [redis1, $replica]}}}}
  ask: >
    The primary holds "none", and replicates in 50 ms. At intervals of 400 ms:
      1. $Events.1.words.
      2. $Events.2.words.
      3. $Events.3.words.
      4. $Events.4.words.
    Then the primary crashes, and the most up-to-date replica takes over. Which value does the new primary hold?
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
  rule: By default, Redis says OK before any replica has the write. A write that has not reached the new primary is lost.

- title: How many replicas must have it?
  vary:
    count: {from: 3, to: 4}
    replicas: {first: $count, of: [redis2, redis3, redis4, redis5]}
    all: {all: [redis1, $replicas]}
    failing: {from: 1, to: $count}
  ask: >
    A Redis primary has $count replicas. With WAIT, Ann waits until some of them have her write. Right after that, any
    $failing of the $all.count machines may be destroyed. What is the smallest number of replicas that she must wait for, so that a copy survives?
  least: {setting: {from: 1, to: $count}, choice: $setting, shown: 0}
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
      claim:
        all:
          - {for: replica, in: $have, do: {replica: $replica, key: order, holds: tea}}
          - {for: replica, in: $lack, do: {replica: $replica, key: order, holds: none}}
    - {for: machine, in: $lost, do: [pause: 300ms, destroy: $machine]}
  test:
    that: {any: [{for: machine, in: $left, do: {replica: $machine, key: order, holds: tea}}]}
    holds: Ann waits for $setting of the replicas. With $failing of the machines destroyed, a copy survives.
    fails: Ann waits for $setting of the replicas. Every machine that has her write is then destroyed.
    cases: sets of failures
  rule: More machines must have the write than may be lost, and the primary is one of them. The failover must also pick one that has it.

# The problems after `laggard lesson gossip`. docs/problems.md describes their form.

- title: Who has the news?
  vary:
    others: {order: [lima, rome, bern, cork]}
    all: {all: [oslo, $others]}
    pairs:
      order:
        - {one: oslo, two: $others.1}
        - {one: $others.1, two: $others.2}
        - {one: $others.2, two: $others.3}
        - {one: $others.1, two: $others.4}
    asked: {order: [$others.3, $others.4]}
  ask: >
    Only Oslo has a new write. In each exchange, two replicas send each other their data.
      1. $Pairs.1.one and $Pairs.1.two
      2. $Pairs.2.one and $Pairs.2.two
      3. $Pairs.3.one and $Pairs.3.two
      4. $Pairs.4.one and $Pairs.4.two
    Which of $Asked have the write after these exchanges?
  preset:
    cluster: {replicas: [oslo, lima, rome, bern, cork], replication: {leaderless: {n: 5}}}
    network: {latency: 100ms}
    clients: [{name: ann}]
    data: {news: fog}
    script: [isolate: oslo, write: {key: news, value: rain}, pause: 500ms, heal: all]
  # A partition around the pair keeps the other replicas out of its exchange.
  then:
    - for: pair
      in: $pairs
      do: [partition: [[$pair.one, $pair.two]], repair: $pair.one, pause: 800ms, heal: all]
  outcome:
    - choice: both
      when: {all: [{replica: $asked.1, key: news, holds: rain}, {replica: $asked.2, key: news, holds: rain}]}
      say: Both have it, because a chain of exchanges leads from Oslo to each of them in the right order.
    - for: replica
      in: $asked
      do:
        choice: only $Replica
        when: {replica: $replica, key: news, holds: rain}
        say: Only $Replica has it. Of $Asked, only $Replica met a replica that already had the write.
    - choice: neither
      say: Neither has it. $Asked met only replicas that had not received the write yet.
  rule: A replica can pass on a write only after it has received it. Anti-entropy works because the exchanges are repeated.

- title: Compare two Merkle trees
  vary:
    data:
      - {count: 8, keys: {k1: 0, k2: 0, k3: 0, k4: 0, k5: 0, k6: 0, k7: 0, k8: 0}}
      - count: 16
        keys: {k1: 0, k2: 0, k3: 0, k4: 0, k5: 0, k6: 0, k7: 0, k8: 0, k9: 0, k10: 0, k11: 0, k12: 0, k13: 0, k14: 0, k15: 0, k16: 0}
    count: $data.count
    one: {from: 1, to: $(count - 1)}
    two: {from: $(one + 1), to: $count}
    lowest: {from: 3, to: 13, step: 2}
  ask: >
    The keys k1 to k$count are the leaves of a binary Merkle tree, from left to right. Two replicas differ only in k$one and k$two.
    They compare the root first, and then both children of each node that differs, down to the leaves. How many hashes do they compare?
  preset:
    cluster:
      replicas: [oslo, lima]
      replication: {leaderless: {replicate: gossip, anti_entropy: {every: 5s, style: push, digest: merkle}}}
    network: {latency: 20ms}
    clients: [{name: ann}]
    data: $data.keys
    script:
      - write: {key: k$one, value: 1}
      - write: {key: k$two, value: 1}
  then: [{pause: 1ms, show: exchange}]
  measure: {after: {hashes: hashes}}
  outcome:
    - for: number
      in: [$lowest, $(lowest + 2), $(lowest + 4), $(lowest + 6)]
      do:
        choice: $number
        when: {equal: [$number, $hashes]}
        say: They compare $hashes hashes, which are the root and both children of each of the $(hashes / 2) inner nodes that differ (×).
  rule: A node differs if any key below it differs. Where two hashes are equal, the replicas skip everything below them.

- title: Who catches up?
  vary:
    method:
      - words: A write is sent once to each replica, and no repair runs
        policy: {n: 4}
        rule: Without a repair, a replica has a write only if it was up and reachable when the write was sent. Nobody passes the write on later.
      - words: Writes spread only by anti-entropy, which never stops
        policy: {n: 4, replicate: gossip, anti_entropy: {every: 1s}}
        rule: Anti-entropy repairs any replica as long as one copy of the write survives. It cannot bring back a write whose only copy is gone.
    down: [lima, rome, bern]
    rest: {all: [lima, rome, bern], except: $down}
    loss:
      - {words: before the write can leave it, first: [isolate: oslo], steps: [pause: 500ms, destroy: oslo, heal: all]}
      - {words: once $Rest.1 has the write, first: [], steps: [until: {replica: $rest.1, key: news, holds: rain}, pause: 100ms, destroy: oslo]}
  ask: >
    $method.words. While $Down is down, Ann writes rain in Oslo with W = 1. Oslo is destroyed $loss.words, and then
    $Down restarts. How many of the three remaining replicas hold rain in the end?
  preset:
    cluster: {replicas: [oslo, lima, rome, bern], replication: {leaderless: $method.policy}}
    network: {latency: 100ms}
    clients: [{name: ann}]
    data: {news: fog}
    script: [crash: $down]
  then:
    - $loss.first
    - write: {key: news, value: rain}
    - $loss.steps
    - {after: 500ms, restart: $down}
    - {until: settled, claim: {write: last, outcome: ok}}
  outcome:
    - choice: 3
      when: {replica: $down, key: news, holds: rain}
      say: All three hold rain. Anti-entropy goes on without new writes, so $Down gets the write from another replica.
    - choice: 2
      when: {replica: $rest.1, key: news, holds: rain}
      say: Two hold rain. $Down was down when the write was sent, and nothing ever sends it again.
    - choice: 0
      say: No replica holds rain. The only copy was destroyed with Oslo, although Ann had got her OK.
  rule: $method.rule

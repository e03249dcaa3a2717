title: The later write loses
about: >-
  Cassandra gives each write a timestamp, here from the clock of the machine that accepts it. The highest timestamp wins.
  Ann sets a price to 10 at oslo. Three seconds later Ben corrects it to 12 at lima. No message gets lost.
system: cassandra
play:
  goal: Ben's 12 is confirmed. Make all three machines keep Ann's older 10.
  reached:
    all:
      - {write: last, by: ben, outcome: ok}
      - {replica: oslo, key: price, holds: 10}
      - {replica: lima, key: price, holds: 10}
      - {replica: rome, key: price, holds: 10}
  moves: 2
  least: 2
  turns: [story]
  allow: [{do: clock, at: [oslo, lima], by: +2s}, {do: clock, at: [oslo, lima], by: -2s}]
  hints:
    - A write gets its timestamp once, at the machine that accepts it. The copies keep that timestamp.
    - The writes are 3 seconds apart, so one clock that is off by 2 seconds is not enough.
    - Set oslo's clock ahead before Ann writes, and lima's clock back before Ben writes.
  debrief: |
    oslo's clock was ahead and lima's was behind (clock skew). The clocks differed by 4 seconds, but the writes were only 3 seconds apart.
    Ann's 10 therefore had the higher timestamp. Every machine kept it and dropped Ben's 12, yet Ben still got an OK.
    The rule is called "last write wins", but the clocks decide which write is last. Real drivers often use the client's clock, which can be wrong too.
  never_promised: that the later write wins, but only that the higher timestamp wins.
  cures:
    - {say: Write and read at consistency level ALL, set: [cluster.replication.leaderless.write=all, cluster.replication.leaderless.read=all]}
    - {say: Let the machines compare and repair their data every second, set: ["cluster.replication.leaderless.anti_entropy={every: 1s}"]}
    - say: Take both timestamps from a single clock (USING TIMESTAMP)
      set: [script.1.write.stamp=5s, script.3.write.stamp=8s]
      price: Every writer must ask that one clock, and it must never go back.
    - say: Pick a timestamp above all those seen so far (hybrid logical clocks)
      set: [cluster.clocks=hlc]
      price: Cassandra has no such setting. It helps only if the older write has already reached the machine.
cluster: {replicas: [oslo, lima, rome]}
network: {latency: 200ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
data: {price: 9}
script:
  - pause: 5s
  - write: {by: ann, key: price, value: 10}
  - pause: 3s
  - write: {by: ben, key: price, value: 12}
  - pause: 2s
  - read: {by: ben, key: price}
expect: [{read: last, returns: 12}]

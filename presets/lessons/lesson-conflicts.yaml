# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson conflicts`: both writers receive an OK, and one of the writes is lost.

title: Two writes at once
about: Two people change the same shopping list on opposite sides of a partition. What is on the list afterwards?
retells:
  - source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
    place: figure 5-7
    example: a multi-leader write conflict
    differs: It adds a partition.
lesson:
  minutes: 5
  predict: which of two concurrent writes survives, and whether a wrong clock matters
  terms: [concurrent, conflict, timestamp, last write wins, lost write]
  rule: With last write wins, only the write with the latest timestamp survives. The other writers get no error. The machines' clocks decide which write is "last".
  beyond: Some stores keep both writes instead, and leave it to the application to merge them.
  problems: [conflicts]
  goal:
    say: Lose an acknowledged write without a partition.
    actions: 2
    reached: {lost_writes: {at_least: 1}}
    hints:
      - Two people must write before either has seen the other's write.
      - While the clock is paused, let Ann write at home (1, w) and Ben in the shop (i, 2, w). Then let the clock run (Space).
    solution: [write: {by: ann, key: list, value: milk}, write: {by: ben, key: list, value: eggs}]

cluster:
  replicas: [home, shop, work]
  replication: {leaderless: {write: one, read: one, anti_entropy: {every: 1s}}}
network: {latency: 200ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
data: {list: none}

script:
  - partition: [[home, work], [shop]]
  - write: {by: ann, key: list, value: milk}
  - pause: 500ms
  - write: {by: ben, key: list, value: eggs}
  - say: During a partition, Ann sets the list to "milk" and then Ben sets it to "eggs". Neither sees the other's write, so the two are concurrent.
    claim: {all: [{replica: home, key: list, holds: milk}, {replica: shop, key: list, holds: eggs}]}
  - say: This is a conflict. Each write has a timestamp from its replica's clock. The store compares them by a rule called last write wins.
    show: operations
    claim: {all: [{replica: shop, key: list, holds: eggs}, {elapsed: {at_least: 500ms, at_most: 500ms}}]}
  - predict: Both received an OK. Now the partition will end, and the replicas will repair their data. What will Ann get when she reads the list?
    choices: {a: milk, b: eggs, c: a warning}
    note: Some choose c, because they expect the loser to be notified. Ask when that could happen, since Ann already has her OK.
  - heal: all
    show: replicas
  - until: converged
  - read: {by: ann, key: list}
    answer: b
  - say: She gets eggs, which has the later timestamp of 0.5 s. Her milk was acknowledged but is gone without warning. This is a lost write.
    claim: {all: [{lost_writes: 1}, {read: last, returns: eggs}]}
  - skew: {replica: home, by: +5s}
  - write: {by: ann, key: list, value: tea}
  - until: converged
  - say: The clock at home is now 5 seconds fast. Ann writes tea there, and her write reaches every replica.
    claim: {replica: shop, key: list, holds: tea}
  - read: {by: ben, key: list}
  - write: {by: ben, key: list, value: jam}
  - predict: Right after Ann's write, Ben sees the tea, changes it to jam and gets an OK. What will he read next?
    choices: {a: tea, b: jam}
    note: Nearly everybody chooses b, because jam was written last. Ask whose clock decides that.
  - read: {by: ben, key: list}
    answer: a
  - say: He reads tea and misses his own write. The fast clock gave tea the timestamp 5.7 s. Jam came later, but has only 0.9 s, so it is lost.
    claim: {all: [{replica: shop, key: list, holds: tea}, {violated: read_your_writes, by: ben}, {lost_writes: 2}]}

expect: [{lost_writes: 2}]

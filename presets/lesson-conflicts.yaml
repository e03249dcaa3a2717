# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson conflicts`: both writers receive an OK, and one of the writes is lost.

title: Two writes at once
about: Both sides of a partition change one shopping list. What is on it afterwards?
lesson:
  minutes: 5
  predict: what is left of two writes that did not know of each other, and what a wrong clock does to the last of them
  terms: [last write wins, timestamp, concurrent]
  rule: If the last write wins, a concurrent write is lost. Its client gets no error. "Last" is what the clocks of the machines say.
  beyond: Other stores keep both writes, and the application must merge them.
  goal:
    say: Lose a confirmed write without a partition.
    actions: 2
    reached: {lost_writes: {at_least: 1}}
    hints:
      - Two people write, and neither has seen what the other wrote.
      - Write at home (1, w) and in the shop (2, w) before time goes on. Then let it run (Space).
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
  - say: "During a partition Ann adds milk to the list, and then Ben adds eggs. Neither sees the other: the writes are concurrent."
    claim: {all: [{replica: home, key: list, holds: milk}, {replica: shop, key: list, holds: eggs}]}
  - predict: Both received an OK. Now the partition will end. What does Ann read then?
    choices: {a: milk, b: eggs, c: milk and eggs}
    note: Some say c, because surely a database merges lists. Others expect that the loser gets an error. Ask when it would come, after an OK.
  - heal: all
  - until: converged
  - read: {by: ann, key: list}
    answer: b
  - say: "Eggs. Each write carries a timestamp, and the later one wins: eggs at 0.5 s beat milk at 0 s. Nobody tells Ann that her milk is lost."
    claim: {all: [{lost_writes: 1}, {read: last, returns: eggs}]}
  - skew: {replica: home, by: +5s}
  - write: {by: ann, key: list, value: tea}
  - until: converged
  - say: The clock at home is now 5 seconds fast. Ann writes tea there, and everybody has it.
    claim: {replica: shop, key: list, holds: tea}
  - read: {by: ben, key: list}
  - write: {by: ben, key: list, value: jam}
  - predict: Ben has seen the tea, changes it to jam and gets an OK. What does he read?
    choices: {a: tea, b: jam}
    note: Nearly everybody says b, as it was written last. Ask by whose clock.
  - read: {by: ben, key: list}
    answer: a
  - say: Tea. The fast clock gave it the timestamp 5.7 s. The jam came later but got only 0.9 s, so it loses.
    claim: {replica: shop, key: list, holds: tea}

expect: [{lost_writes: 2}]

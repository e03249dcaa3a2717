# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson conflicts`: both writers receive an OK, and one of the writes is lost.

title: Two writes at once
about: Both sides of a partition change one shopping list. What is on it afterwards?
lesson:
  minutes: 5
  predict: what is left of two writes that did not know of each other, and what a wrong clock does to the last of them
  terms: [concurrent, conflict, timestamp, last write wins]
  rule: If the last write wins, only the write with the latest timestamp stays. The other writers of that key get no error. "Last" is what the clocks of the machines say.
  beyond: Other stores keep both writes, and the application must merge them.
  problems: [conflicts]
  goal:
    say: Lose an acknowledged write without a partition.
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
  - say: In a partition Ann replaces the list with "milk", and then Ben with "eggs". Neither sees the other, so the writes are concurrent.
    claim: {all: [{replica: home, key: list, holds: milk}, {replica: shop, key: list, holds: eggs}]}
  - say: "That is a conflict. Each write has a timestamp from its replica's clock, here 0 s and 0.5 s. The later one is kept: the last write wins."
    show: operations
    claim: {replica: shop, key: list, holds: eggs}
  - predict: Both received an OK. Now the partition will end, and a repair will follow. What does Ann then get when she reads the list?
    choices: {a: milk, b: eggs, c: a warning}
    note: Some say c, because surely the loser is told. Ask when that would happen, after an OK.
  - heal: all
    show: replicas
  - until: converged
  - read: {by: ann, key: list}
    answer: b
  - say: Eggs, because its timestamp of 0.5 s is later than 0 s. The store does not unite the lists. Nobody tells Ann that her milk is lost.
    claim: {all: [{lost_writes: 1}, {read: last, returns: eggs}]}
  - skew: {replica: home, by: +5s}
  - write: {by: ann, key: list, value: tea}
  - until: converged
  - say: The clock at home is now 5 seconds fast. Ann writes tea there, and everybody has it.
    claim: {replica: shop, key: list, holds: tea}
  - read: {by: ben, key: list}
  - write: {by: ben, key: list, value: jam}
  - predict: Only 0.2 s after Ann's write, Ben sees the tea, changes it to jam and gets an OK. What does he read?
    choices: {a: tea, b: jam}
    note: Nearly everybody says b, as it was written last. Ask by whose clock.
  - read: {by: ben, key: list}
    answer: a
  - say: Tea. The fast clock gave it the timestamp 5.7 s. The jam came later but got only 0.9 s, so it loses.
    claim: {replica: shop, key: list, holds: tea}

expect: [{lost_writes: 2}]

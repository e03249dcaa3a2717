# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The same fast clock as in `clock-skew`, but with hybrid logical clocks: a replica moves its clock past
# every timestamp that it receives (Kulkarni et al. 2014). Delete the line `clocks: hlc`,
# and Bob's correction is lost again.
#
# The second part shows what no clock can prevent: one of two concurrent writes loses, and it may be
# the later one.

title: Hybrid logical clocks (HLC)
about: Hybrid logical clocks order a cause before its effect, no matter how wrong the machines' clocks are.
retells:
  - source: Kulkarni et al., Logical Physical Clocks, 2014
    example: hybrid logical clocks
seed: 2014

cluster:
  replicas:
    - {name: ams, clock: {skew: +5s}}
    - lon
    - nyc
  replication:
    leaderless: {n: 3, write: one, read: one, anti_entropy: {every: 1s, style: push_pull}}
  conflicts: last_write_wins
  clocks: hlc

network: {latency: 500ms}

clients:
  - {name: alice, at: ams}
  - {name: bob, at: nyc}

data: {price: 9, stock: 100}

script:
  - say: Amsterdam's clock is five seconds fast, as in the preset `clock-skew`. This time, every message carries its sender's clock.
  - write: {by: alice, key: price, value: 10}
  - until: converged
  - read: {by: bob, key: price}
    claim: {read: last, returns: 10}
  - say: Bob sees 10 and will correct it to 12. By New York's own clock, his write would count as older than Alice's.
    claim: {replica: nyc, key: price, holds: 10}
  - write: {by: bob, key: price, value: 12}
  - predict: Bob's write has been acknowledged. What will he read now?
    choices: {a: 9, b: 10, c: 12}
  - read: {by: bob, key: price}
    answer: c
  - until: converged
  - say: Every replica has 12. Amsterdam's message pushed New York's clock ahead, so the later write got the later timestamp.
    claim: {all: [{lost_writes: 0}, {replica: ams, key: price, holds: 12}]}
  - isolate: nyc
    act: Concurrent writes
  - write: {by: alice, key: stock, value: 90}
  - pause: 4s
  - write: {by: bob, key: stock, value: 70}
  - say: Now New York is cut off. Alice writes 90 in Amsterdam, and four seconds later Bob writes 70 in New York.
    claim: {all: [{replica: ams, key: stock, holds: 90}, {replica: nyc, key: stock, holds: 70}]}
  - heal: all
  - predict: Bob wrote later than Alice, without seeing her write. The partition has healed. Which value will survive?
    choices: {a: 70, b: 90}
  - until: converged
  - read: {by: bob, key: stock}
    answer: b
  - say: The 90 survives. Neither writer saw the other's write, so Amsterdam's fast clock wins. Hybrid clocks preserve only causal order.
    claim: {lost_writes: 1}

expect:
  - converged: {within: 4s}
  - lost_writes: 1                              # the 70, concurrent with the 90
  - available: 100%

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Last write wins, but "last" is what the clocks say. Amsterdam's clock runs five seconds ahead, so what is
# written there counts as written in the future, and for five seconds nobody else can change it.

title: A clock that runs ahead
about: The later write loses, is acknowledged all the same, and nobody gets an error.
seed: 5

cluster:
  replicas:
    - {name: ams, clock: {skew: +5s}}
    - lon
    - nyc
  replication:
    leaderless: {n: 3, write: one, read: one, anti_entropy: {every: 1s, style: push_pull}}
  conflicts: last_write_wins

network: {latency: 500ms}

clients:
  - {name: alice, at: ams}
  - {name: bob, at: nyc}
  - {name: carol, at: lon}

data: {price: 9}

script:
  - say: Amsterdam's clock is five seconds fast. Nobody has noticed.
  - write: {by: alice, key: price, value: 10}
  - until: converged
  - read: {by: bob, key: price}
    claim: {read: last, returns: 10}
  - say: Bob has read the 10 and corrects it to 12. There is no doubt which comes later.
  - write: {by: bob, key: price, value: 12}
  - predict: Bob's write has been acknowledged. What does he read now?
    choices: {a: 9, b: 10, c: 12}
  - read: {by: bob, key: price}
    answer: b
  - say: Still 10. Its stamp lies in the future, so the replica that acknowledged 12 dropped it on the spot.
  - pause: 600ms
  - say: His messages to the others fare no better. The 12 is nowhere any more.
    claim: {lost_writes: 1}
  - pause: 2s
  - skew: {replica: ams, by: -5s}
  - say: Amsterdam's clock is right again, but the 10 keeps its stamp from the future. Until then, every new write loses to it.
  - pause: 5s
  - say: That moment has passed. Carol writes 15, and later is later again.
  - write: {by: carol, key: price, value: 15}
  - until: converged
  - read: {by: bob, key: price}
    claim: {read: last, returns: 15}

expect:
  - converged: {within: 500ms}
  - lost_writes: 1                              # bob's 12
  - stale_reads: 0                              # it is not late: it will never come
  - available: 100%                             # and nobody ever saw an error

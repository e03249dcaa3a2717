# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Last write wins, but the clocks decide which write is last. Amsterdam's clock is five seconds fast,
# so its writes get timestamps in the future. For five seconds no other replica can overwrite them.

title: "Clock skew: the later write loses"
about: The later write is acknowledged but loses, and nobody gets an error.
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
  - say: Bob has read the 10, and will correct it to 12. There is no doubt which comes later.
    claim: {replica: nyc, key: price, holds: 10}
  - write: {by: bob, key: price, value: 12}
  - predict: Bob's write has been acknowledged. What does he read now?
    choices: {a: 9, b: 10, c: 12}
  - read: {by: bob, key: price}
    answer: b
  - say: Still 10. Its timestamp is in the future, so the replica that acknowledged 12 dropped it at once.
    claim: {replica: nyc, key: price, holds: 10}
  - pause: 600ms
  - say: The other replicas drop it too. No replica has the 12.
    claim: {lost_writes: 1}
  - pause: 2s
  - skew: {replica: ams, by: -5s}
  - say: Amsterdam's clock is right again, but the 10 keeps its future timestamp. Until that time, every new write loses to it.
    claim: {replica: ams, key: price, holds: 10}
  - pause: 5s
  - write: {by: carol, key: price, value: 15}
  - until: converged
  - read: {by: bob, key: price}
    claim: {read: last, returns: 15}
  - say: That time has passed. Carol writes 15, and the later write wins again.
    claim: converged

expect:
  - converged: {within: 500ms}
  - lost_writes: 1                              # bob's 12
  - stale_reads: 0                              # the 12 is lost, so reads without it are not stale
  - available: 100%                             # and nobody ever saw an error

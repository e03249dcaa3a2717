# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Three copies, and every read and write needs two of them. Any two sets of two share a copy: that is the whole
# trick. It answers while one replica is away, it refuses when two are, and with ONE it answers and is wrong.
#
# R + W > N is not the same as linearizable; see what the split-brain preset does with a timeout.

title: Two out of three
about: Quorums overlap, so a read meets the latest write. The price is paid when replicas are missing.
seed: 3

cluster:
  replicas: [ams, lon, nyc]
  replication:
    leaderless: {n: 3, write: quorum, read: quorum, timeout: 3s, anti_entropy: {every: 1s, style: push_pull}}

network:
  latency: 400ms

clients:
  - {name: alice, at: ams}
  - {name: bob, at: lon}
  - {name: carol, at: nyc}

data: {balance: 100}

script:
  - say: N = 3, W = 2, R = 2. New York is about to drop off the map.
  - isolate: nyc
  - write: {by: alice, key: balance, value: 150}
  - pause: 1s
  - read: {by: bob, key: balance}
    claim: {all: [{read: last, returns: 150}, {read: last, stale: false}, {refused: 0}, {timed_out: 0}]}
  - say: Two of three are enough. Bob reads what Alice has just written, though New York has never heard of it.
  - predict: Carol is in New York, alone. What does she get?
    choices: {a: 100, b: 150, c: ~}
  - read: {by: carol, key: balance}
    claim: {timed_out: 1}
  - say: Nothing at all, after three seconds. The old value lies right there, but a quorum will not vouch for it.
    claim: {replica: nyc, key: balance, holds: 100}
  - heal: nyc
  - until: converged
  - say: Healed and caught up. Now London and New York crash.
  - crash: lon
  - crash: nyc
  - pause: 1s
  - read: {by: alice, key: balance}
    claim: {all: [{refused: 1}, {timed_out: 1}]}
  - say: Unavailable, 2 needed and 1 alive. Amsterdam knows at once that nobody will answer, and says so.
  - set: {write: one, read: one}
  - write: {by: alice, key: balance, value: 175}
  - pause: 1s
  - restart: lon
  - restart: nyc
  - say: With ONE, Amsterdam is enough, and Alice has her 175. The others start again, as they were.
  - predict: Carol asks New York, with R = ONE. What does she read?
    choices: {a: 100, b: 150, c: 175}
  - read: {by: carol, key: balance}
    answer: b
    claim: {read: last, stale: {versions: 1}}
  - say: An answer at last, at once, and out of date. 1 + 1 is not more than 3.
  - until: converged
  - read: {by: carol, key: balance}
    claim: {read: last, returns: 175}

expect:
  - converged: {within: 10s}
  - stale_reads: 1
  - lost_writes: 0
  - timed_out: 1
  - refused: 1
  - available: {at_least: 70%, at_most: 75%}      # 5 of 7 answered: 71.4%

# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson gossip`: how a write spreads when replicas talk to random peers, and what each talk costs.
# (Demers et al. 1987; DeCandia et al. 2007, §4.7.)

title: Gossip
about: Ann posts a weather report, and each replica talks to one peer at a time. How soon do all replicas have it, and at what cost?
retells:
  - source: Demers et al., Epidemic Algorithms for Replicated Database Maintenance, 1987
    example: anti-entropy spreads an update
lesson:
  minutes: 6
  predict: how the number of anti-entropy rounds grows with the number of replicas, and how much a Merkle tree saves
  terms: [anti-entropy, Merkle tree, hash]
  rule: The number of anti-entropy rounds grows only logarithmically with the number of replicas. A Merkle tree lets two replicas find a difference without sending all their keys.
  beyond: Comparing trees takes one message for each layer. If most keys differ, the tree saves nothing.
  problems: [gossip]
  goal:
    say: Make the store lose an acknowledged write.
    actions: 2
    reached: {lost_writes: {at_least: 1}}
    hints:
      - Anti-entropy spreads both of two concurrent writes, but the last write still wins.
      - While the clock is paused, let Ann write at n1 (1, w) and Ben at n2 (i, 2, w). Then let the clock run (Space).
    solution: [write: {by: ann, key: news, value: rain}, write: {by: cleo, key: news, value: snow}, until: converged]

key: news
cluster:
  replicas: 64
  replication:
    leaderless: {n: 64, write: one, read: one, replicate: gossip, anti_entropy: {every: 400ms, style: push}}
network: {latency: 20ms}
clients: [{name: ann, at: n1}, {name: ben, at: n64}, {name: cleo, at: n2}]
data:
  {k1: 0, k2: 0, k3: 0, k4: 0, k5: 0, k6: 0, k7: 0, k8: 0, k9: 0, k10: 0, news: fog,
   k11: 0, k12: 0, k13: 0, k14: 0, k15: 0, k16: 0, k17: 0, k18: 0, k19: 0, k20: 0, k21: 0,
   k22: 0, k23: 0, k24: 0, k25: 0, k26: 0, k27: 0, k28: 0, k29: 0, k30: 0, k31: 0}

script:
  - write: {by: ann, key: news, value: rain}
  - say: Only 1 of 64 replicas has the new value, rain. In each round, every replica sends to one random peer. This is anti-entropy, or gossip.
    claim: {all: [{replica: n1, key: news, holds: rain}, {replica: n64, key: news, holds: fog}]}
  - pause: 1200ms
    show: rounds
  - say: The first three rounds reach 15 replicas. The count can more than double in a round, because the replicas send one after another.
    claim: diverged
  - predict: The table shows that 4 replicas need 2.6 rounds on average, and 16 need 6.4. How many rounds will these 64 replicas need in total?
    choices: {a: about 5, b: about 10, c: about 26}
    note: Some choose c, because there are four times as many replicas. Ask how many extra doublings that takes.
  - until: converged
  - judge: {a: {elapsed: {at_most: 2s}}, b: {elapsed: {at_most: 7s}}, c: {elapsed: 7s}}
    answer: b
  - say: They need 10 rounds. Four times as many replicas take only about three more rounds (2.6, 6.4, 9.6 and 12.1), so the growth is logarithmic.
    claim: converged
  - crash: n64
    show: replicas
  - write: {by: ann, key: news, value: snow}
  - pause: 4750ms
  - say: The next write, snow, has reached 63 replicas. The last one, n64, is down and has missed it.
    claim: {all: [{replica: n63, key: news, holds: snow}, {replica: n64, key: news, lacks: snow}]}
  - predict: n64 will restart, and nobody will write again. What will n64 hold 2 s later?
    choices: {a: snow, b: rain, c: fog}
    note: Some choose b, remembering the lesson "One write, many replicas". Ask whether these replicas ever stop sending.
  - restart: n64
  - pause: 2s
  - judge:
      a: {replica: n64, key: news, holds: snow}
      b: {replica: n64, key: news, holds: rain}
      c: {replica: n64, key: news, holds: fog}
    answer: a
  - say: All 64 have snow. A single broadcast from n1 would have missed n64, but anti-entropy never stops, so it also repairs what was missed.
    claim: {replica: n64, key: news, holds: snow}
  - write: {by: ann, key: news, value: sun}
  - say: Anti-entropy has a cost. Only one key has changed, but n1 sends all 32 keys, because it does not know which ones its peer is missing.
    show: exchange
    claim: {replica: n1, key: news, holds: sun}
  - set: {anti_entropy: {every: 400ms, style: push, digest: merkle}}
  - say: In a Merkle tree, each hash is a fingerprint of all the keys below it. If two replicas have the same hash, they can skip those keys.
    claim: {replica: n1, key: news, holds: sun}
  - say: The replicas compare the top hash, and then both children of each hash that differs. Here they send 1 + 2 × 5 = 11 hashes and 1 key.
    claim: {replica: n1, key: news, holds: sun}
  - until: converged
  - say: Once the replicas agree, the hashes at the top are equal. An exchange then costs only 1 hash instead of 32 keys.
    claim: converged

expect: [converged, {lost_writes: 0}]

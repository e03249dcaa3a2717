# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson gossip`: how a write spreads when replicas talk to random peers, and what each talk costs.
# (Demers et al. 1987; DeCandia et al. 2007, §4.7.)

title: Gossip
about: Sixty-four replicas, and each talks to one other at a time. How soon do all have a write, and how much do they send?
lesson:
  minutes: 6
  predict: how the rounds of gossip grow with the number of replicas, and what a Merkle tree saves
  terms: [anti-entropy, Merkle tree, hash]
  rule: With random partners, many times more replicas need only a few more rounds of gossip. Merkle trees let two replicas find a difference without sending all their keys.
  beyond: A tree costs messages, one for each of its layers. If most keys differ, it saves nothing.
  goal:
    say: Let gossip lose an acknowledged write.
    actions: 2
    reached: {lost_writes: {at_least: 1}}
    hints:
      - Gossip brings two writes together, but the last write still wins.
      - Write at n1 (1, w) and at n2 (2, w) before time goes on. Then let it run (Space).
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
  - say: Only 1 of 64 replicas has the new value, rain. In each round, every replica will send its data to one other, at random. That is gossip.
    claim: {all: [{replica: n1, key: news, holds: rain}, {replica: n64, key: news, holds: fog}]}
  - pause: 1200ms
    show: rounds
  - say: After three rounds, 15 replicas have it. A replica may receive it and send it on in the same round, so a bar can more than double.
    claim: diverged
  - predict: The table shows that 4 replicas need 2.6 rounds on average, and 16 need 6.4. How many rounds do these 64 need in all?
    choices: {a: about 5, b: about 10, c: about 26}
    note: Some say c, because there are four times as many replicas. Ask how many doublings that takes.
  - until: converged
  - judge: {a: {elapsed: {at_most: 2s}}, b: {elapsed: {at_most: 7s}}, c: {elapsed: 7s}}
    answer: b
  - say: 10 rounds. The last ones gain little, because only a few replicas are left that lack the write.
    claim: converged
  - say: "Four times as many replicas cost only about three more rounds: 2.6, 6.4, 9.6 and 12.1. The rounds grow like a logarithm."
    claim: converged
  - crash: n64
    show: replicas
  - write: {by: ann, key: news, value: snow}
  - pause: 4750ms
  - say: The last replica, n64, is down (×), and has missed the next write, snow. The other 63 have it.
    claim: {all: [{replica: n63, key: news, holds: snow}, {replica: n64, key: news, lacks: snow}]}
  - predict: n64 will restart, and nobody will write again. What does n64 hold 2 s later?
    choices: {a: snow, b: rain, c: fog}
    note: Some say b, as in "One write, many replicas". Ask whether these replicas ever stop talking.
  - restart: n64
  - pause: 2s
  - judge:
      a: {replica: n64, key: news, holds: snow}
      b: {replica: n64, key: news, holds: rain}
      c: {replica: n64, key: news, holds: fog}
    answer: a
  - say: Snow. All 64 have it, because the rounds go on without new writes. This endless repair is called anti-entropy.
    claim: {replica: n64, key: news, holds: snow}
  - write: {by: ann, key: news, value: sun}
  - say: Anti-entropy has a price. One key has changed to sun, and to pass it on, n1 sends all 32 keys. It does not know which one the other lacks.
    show: exchange
    claim: {replica: n1, key: news, holds: sun}
  - set: {anti_entropy: {every: 400ms, style: push, digest: merkle}}
  - say: In a Merkle tree, a hash is a fingerprint of the keys below it. The replicas follow only hashes that differ, and send 11 hashes and 1 key.
    claim: {replica: n1, key: news, holds: sun}
  - until: converged
  - say: Once the replicas agree, the hashes at the top are equal. An exchange then costs 1 hash instead of 32 keys.
    claim: converged

expect: [converged, {lost_writes: 0}]

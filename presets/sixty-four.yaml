# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# One rumour, sixty-four people. Nobody sends anything to everybody: each replica tells one other, picked at random,
# every half second. How many rounds until all know? In theory about log2 n + ln n + 1, eleven for 64 when all speak
# at the same moment; here everybody speaks in their own time.

title: A rumour among sixty-four
about: Gossip alone spreads a write to 64 replicas; push-pull is quicker than push.
seed: 64

cluster:
  replicas: 64
  replication:
    leaderless:
      n: 64
      write: one
      read: one
      replicate: gossip               # the coordinator tells nobody; anti-entropy carries the write on
      anti_entropy: {every: 500ms, style: push, fan_out: 1}

network:
  latency: {uniform: {min: 200ms, max: 400ms}}

data: {rumour: nothing}

script:
  - say: One replica of sixty-four learns something new.
  - pause: 1s
  - write: {key: rumour, value: push}
  - pause: 1s
  - say: Two, four, eight... In the beginning, nearly everybody who is told did not know.
    claim: diverged
  - until: converged
  - say: Sixty-four. The last ones took the longest - most calls reach people who know already.
  - pause: 1s
  - set: {anti_entropy: {every: 500ms, style: push_pull}}
  - write: {key: rumour, value: push-pull}
  - until: converged
  - say: The same with push-pull. Those who do not know yet now ask, too, so the end comes sooner.

expect:
  - converged: {within: 5s}
  - lost_writes: 0
  - time_to_consistency: {p50: 5s, p99: {at_least: 3s, at_most: 9s}}

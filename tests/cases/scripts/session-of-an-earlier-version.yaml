# one seed: each step names its position in the run
title: A session that was saved when the opening preset had periodic anti-entropy still replays
cluster:
  replicas: [oslo, lima, tokyo]
  replication:
    leaderless:
      n: 3
      write: one
      read: one
      timeout: 15s
      anti_entropy: {every: 5s, style: push_pull}

network:
  latency: 2s
  links:
    - {between: [oslo, tokyo], latency: 3s}

clients:
  - {name: ann, at: oslo}
  - {name: ben, at: tokyo}

data: {color: blue}
seed: 1
keys: [color]
script:
  - {at: 0, step: 0, write: {by: ann, at: oslo, key: color, value: green}}
  - {at: 0, step: 1, read: {by: ann, at: lima, key: color}}
  - {at: 4s, step: 7, partition: {around: lima}}
  - {at: 4s, step: 8, write: {by: ann, at: lima, key: color, value: red}}
  - {at: 4s, step: 9, write: {by: ben, at: tokyo, key: color, value: lilac}}
  - {at: 14s, step: 31, heal: all}
  - {at: 26s, step: 47, crash: tokyo}
  - {at: 26s, step: 48, write: {by: ann, at: oslo, key: color, value: green}}
  - {at: 31s, step: 57, restart: tokyo}
  - {at: 31s, step: 58, read: {by: ben, at: tokyo, key: color}}
  - {at: 43s, step: 74, note: the session was saved here}
expect: [{stale_reads: 2}, {lost_writes: 1}]

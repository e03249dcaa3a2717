# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Sixty-four replicas stand on a square of eight by eight, and a message takes longer the longer its way. So a write
# spreads as a wave. Two writes begin in opposite corners. Where they meet, the later timestamp wins.
#
# Things to try while it runs: select a replica with the arrow keys, and write or read there.

title: Two waves
about: Two writes spread from opposite corners of a grid of 64 replicas. Where they meet, the later one wins.
seed: 1

cluster:
  replicas: 64
  replication:
    leaderless: {n: 64, write: one, read: one, timeout: 30s}

network:
  latency: 500ms          # between neighbours
  by_distance: true       # and 5 s from corner to corner

clients:
  - {name: ann, at: n1}
  - {name: ben, at: n64}

data: {color: blue}

script:
  - say: Sixty-four replicas hold blue. A message takes half a second to reach a neighbour, and five seconds to reach the opposite corner.
  - write: {by: ann, key: color, value: green}
  - pause: 500ms
  - write: {by: ben, key: color, value: red}
  - pause: 1500ms
  - say: Ann wrote green, and Ben wrote red just after her. Both have their OK, and each write spreads as a wave.
    claim: {all: [{replica: n19, key: color, holds: green}, {replica: n55, key: color, holds: red}, {replica: n8, key: color, holds: blue}]}
  - pause: 2s
  - say: The waves have met. Red has the later timestamp, so it replaces green, and green cannot replace red.
    claim: {all: [{replica: n1, key: color, holds: green}, {replica: n28, key: color, holds: red}]}
  - until: converged
  - say: All sixty-four replicas hold red. Ann's write is lost, even though it was acknowledged.
    claim: {all: [{replica: n1, key: color, holds: red}, {lost_writes: 1}]}

expect:
  - converged: {within: 5s}
  - lost_writes: 1

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The first preset to show. One value changes in one place, and for a moment the world disagrees about it.
# Nothing is broken here: no message is lost, no replica is down. This is what "eventually" means.
#
# Things to try while it runs: raise the latency, read in Lima too, isolate Tokyo and write on both sides.

title: Favorite color
about: A user changes their favorite color. For a few seconds, the answer depends on whom you ask.
seed: 1

cluster:
  replicas: [oslo, lima, tokyo]
  replication:
    leaderless:
      n: 3                # every city holds a copy,
      write: one          # a write is acknowledged as soon as one copy has it,
      read: one           # a read trusts the first copy it finds,
      timeout: 15s        # and a client waits long enough for a slow link.
      # A fault drops messages, so the replicas exchange their data when it has ended: at once after
      # a heal, and ten seconds after a restart or a lost message. Then all agree again.
      anti_entropy: after_fault

network:
  latency: 2s             # slow enough to watch a message travel
  links:
    - {between: [oslo, tokyo], latency: 3s}

clients:
  - {name: ann, at: oslo}
  - {name: ben, at: tokyo}

data: {color: blue}

script:
  - say: Three cities hold a copy of Ann's favorite color. They all say blue.
  - pause: 1s
  - write: {by: ann, key: color, value: green}
  - say: Oslo has stored green and has sent Ann an OK. Lima and Tokyo have not received it yet.
    claim: {all: [{replica: oslo, key: color, holds: green}, {replica: tokyo, key: color, holds: blue}]}
  - pause: 1s
  - predict: Ben, in Tokyo, looks at her profile now. Which color does he see?
    choices: {a: green, b: blue, c: ~}
  - read: {by: ben, key: color}
    answer: b
    claim: {read: last, stale: {versions: 1}}
  - say: Blue. The read was answered at once, and it was one version behind.
  - until: converged
  - say: Now the write has reached all three, and nobody had to do anything.
  - read: {by: ben, key: color}
    claim: {all: [{read: last, returns: green}, {read: last, stale: false}]}

expect:
  - converged: {within: 3s}       # as long as the slowest link takes
  - stale_reads: 1
  - lost_writes: 0
  - available: 100%

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The first preset to show. One value changes in one place, and for a moment the world disagrees about it.
# Nothing is broken here: no message is lost, no replica is down. This is what "eventually" means.
#
# Things to try while it runs: raise the latency, read in Lima too, isolate Tokyo and write on both sides.

title: Favorite color
about: A user changes their favorite color. For a few seconds, the answer depends on whom you ask.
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
seed: 1
keys: [color]
saved: {version: "0.2.0", at_end: {reads: 2, stale_reads: 1, writes: 3, lost_writes: 1, refused: 0, timed_out: 0, converged: true}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 204.74608ms, step: 0, read: {by: ann, at: oslo, key: color}}
  - {at: 505.39996ms, step: 1, repair: tokyo}
  - {at: 655616423ns, step: 2, write: {by: ann, at: tokyo, key: color, value: green}}
  - {at: 925289814ns, step: 3, delete: {by: ann, at: tokyo, key: color}}
  - {at: 1.024013273s, step: 4, add_replica: rome}
  - {at: 1.030122358s, step: 5, set: {latency_percent: 70}}
  - {at: 1.246699604s, step: 6, read: {by: ben, at: oslo, key: color}}
  - {at: 1.246699604s, step: 7, write: {by: ben, at: oslo, key: color, value: green}}
  - {at: 1.485735628s, step: 8, note: the session was saved here}

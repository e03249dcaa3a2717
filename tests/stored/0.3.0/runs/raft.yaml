title: Favorite color
cluster:
  replicas:
  - oslo
  - lima
  - tokyo
  replication:
    primary:
      timeout: 15s
      election:
        timeout: 6s
network:
  latency: 200ms
  links:
  - between:
    - oslo
    - tokyo
    latency: 300ms
clients:
- name: ann
  at: oslo
- name: ben
  at: tokyo
data:
  color: blue
key: color
seed: 1
keys: [color]
saved: {version: "0.3.0", at_end: {reads: 1, stale_reads: 0, writes: 1, lost_writes: 0, refused: 0, timed_out: 0, converged: true}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 0, step: 0, set: {write: quorum}}
  - {at: 0, step: 1, write: {by: ann, at: oslo, key: color, value: tea}}
  - {at: 2s, step: 22, partition: {between: [oslo, lima]}}
  - {at: 2s, step: 23, read: {by: ann, at: lima, key: color}}
  - {at: 22s, step: 185, note: the session was saved here}

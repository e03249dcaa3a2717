title: The photo that came back
about: >-
  Cassandra deletes by storing a marker (a tombstone), which it forgets after gc_grace_seconds (here 30).
  Ann deletes a photo at oslo. A repair, in which the machines exchange their data, runs 10, 20 and 50 seconds later.
system: cassandra
seed: 66
play:
  goal: Ann's delete is confirmed. Bring the photo back to oslo, where she deleted it.
  reached: {all: [{write: last, by: ann, outcome: ok}, {replica: oslo, key: photo, holds: party}]}
  moves: 2
  least: 2
  allow: [{do: partition, at: [lima, rome]}, heal]
  hints:
    - One machine must miss the delete and keep the photo.
    - A tombstone wins against the photo. Keep that machine cut off until the other two have forgotten their tombstones.
    - Heal the partition after the tombstones are gone, and before the last repair.
  debrief: |
    One machine missed the delete, and stayed cut off until the other two had forgotten their tombstones.
    The repair then found the photo on only one machine. This looks like a missed write, so the repair copied the photo back as a "zombie".
    The real gc_grace_seconds is ten days by default. Hints (missed writes that are kept for later) are off here, and normally cover three hours.
  never_promised: that a delete lasts, unless every machine learns of it within gc_grace_seconds.
  cures:
    - {say: Read at consistency level QUORUM, set: [cluster.replication.leaderless.read=quorum]}
    - say: Raise gc_grace_seconds from 30 to 300
      set: [cluster.replication.leaderless.tombstones.gc_grace=300s]
      price: Tombstones take up disk space and slow down reads for longer. A longer partition still brings the photo back.
    - say: Delete at consistency level ALL
      set: [cluster.replication.leaderless.write=all]
      price: The photo can still come back, but Ann gets an error and knows that she must delete it again.
cluster:
  replicas: [oslo, lima, rome]
  replication:
    leaderless:
      hints: off
      tombstones: {gc_grace: 30s, compact_every: 5s}
network:
  latency: 100ms
  links: [{between: [oslo, rome], latency: 200ms}]
clients: [{name: ann, at: oslo}]
data: {photo: party}
script:
  - delete: {by: ann, key: photo}
  - pause: 10s
  - repair: all
  - pause: 10s
  - repair: all
  - pause: 30s
  - repair: all
  - pause: 5s
  - read: {by: ann, key: photo}
expect: [{read: last, returns: null}]

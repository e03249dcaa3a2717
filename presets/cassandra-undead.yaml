# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A tombstone that is older than gc_grace_seconds is left out of what a replica answers, even before any compaction has removed
# it. So a read at ALL returns the deleted value of the one replica that missed the delete, and repairs nothing: the others
# still have the tombstone, which wins against what is written to them. (Measured with Cassandra 5.0.9, three nodes.)

title: Deleted by everybody, read at ALL
about: Cassandra. All replicas are asked, two of three have deleted it, and the answer is the deleted value, each time.
seed: 4
system: cassandra

cluster:
  replication:
    leaderless:
      hints: {window: 5s}
      tombstones: {gc_grace: 30s, compact_every: 1h}    # ten days, out of the box

network: {latency: 20ms}

clients: [{name: alice, at: a}]

data: {photo: embarrassing}

script:
  - crash: c
  - pause: 40s
  - delete: {by: alice, key: photo, level: quorum}
  - pause: 1s
  - read: {by: alice, key: photo, level: quorum}
    claim: {read: last, returns: null}
  - say: c is down. Alice deletes the photo, and nobody shows it any more.
    claim: {all: [{replica: a, key: photo, lacks: embarrassing}, {replica: b, key: photo, lacks: embarrassing}]}
  - pause: 40s
  - restart: c
  - pause: 5s
  - predict: c is back, with the photo. Alice reads at ALL, so a, b and c must answer. What does she see?
    choices: {a: null, b: embarrassing}
  - read: {by: alice, key: photo, level: all}
    answer: b
    claim: {read: last, returns: embarrassing}
  - say: Two delete marks against one photo, and the photo wins. The marks are older than gc_grace, so a and b do not mention them.
    claim: {replica: a, key: photo, lacks: embarrassing}
  - read: {by: alice, key: photo, level: all}
    claim: {all: [{read: last, returns: embarrassing}, {replica: b, key: photo, lacks: embarrassing}]}
  - say: The read sent the photo to a and b, but they did not take it, so each read finds it again. Only a repair within gc_grace prevents this.
    claim: {stale_reads: {at_least: 2}}

expect:
  - {replica: c, key: photo, holds: embarrassing}
  - {replica: a, key: photo, lacks: embarrassing}

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A replica leaves a tombstone older than gc_grace_seconds out of its answers, even before compaction has removed it.
# So a read at ALL returns the deleted value from the one replica that missed the delete. Read repair changes nothing,
# because the other replicas still have the tombstone, which wins. (Measured with Cassandra 5.0.9, three nodes.)

title: "Cassandra's undead value: deleted, but read at ALL"
about: Two of three Cassandra replicas have deleted a value, yet every read at ALL returns it.
seed: 4
system: cassandra

cluster:
  replicas: [oslo, lima, rome]
  replication:
    leaderless:
      hints: {window: 5s}
      tombstones: {gc_grace: 30s, compact_every: 1h}    # the default is ten days

network: {latency: 20ms}

clients: [{name: alice, at: oslo}]

data: {photo: embarrassing}

script:
  - crash: rome
  - pause: 40s
  - delete: {by: alice, key: photo, level: quorum}
  - pause: 1s
  - read: {by: alice, key: photo, level: quorum}
    claim: {read: last, returns: null}
  - say: Rome is down. Alice deletes the photo, and her next read finds nothing.
    claim: {all: [{replica: oslo, key: photo, lacks: embarrassing}, {replica: lima, key: photo, lacks: embarrassing}]}
  - pause: 40s
  - restart: rome
  - pause: 5s
  - predict: Rome is back and still has the photo. Alice will read at ALL, so all three replicas must answer. What will she see?
    choices: {a: null, b: embarrassing}
  - read: {by: alice, key: photo, level: all}
    answer: b
    claim: {read: last, returns: embarrassing}
  - say: She sees the photo. The tombstones in Oslo and Lima are older than gc_grace, so both replicas leave them out of their answers.
    claim: {replica: oslo, key: photo, lacks: embarrassing}
  - read: {by: alice, key: photo, level: all}
    claim: {all: [{read: last, returns: embarrassing}, {replica: lima, key: photo, lacks: embarrassing}]}
  - say: Oslo and Lima ignore the photo that each read sends them, so the next read finds it again. Only a repair within gc_grace prevents this.
    claim: {stale_reads: {at_least: 2}}

expect:
  - {replica: rome, key: photo, holds: embarrassing}
  - {replica: oslo, key: photo, lacks: embarrassing}
  - violated: monotonic_reads

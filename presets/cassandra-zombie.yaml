# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A delete writes a tombstone, which is kept for gc_grace_seconds and then
# purged. A replica that misses it for longer brings the value back, unless
# it is repaired first. The default of ten days is thirty seconds here.

title: A Cassandra zombie after gc_grace
about: A replica misses a delete, and comes back after the other replicas have purged the tombstone.
seed: 66
system: cassandra

cluster:
  replicas: [oslo, lima, rome]
  replication:
    leaderless:
      hints: {window: 5s}
      tombstones: {gc_grace: 30s, compact_every: 5s}

network: {latency: 20ms}

clients:
  - {name: alice, at: oslo}

data: {secret: love-letter}

script:
  - crash: rome
  - pause: 40s
  - delete: {by: alice, key: secret, level: quorum}
  - pause: 1s
  - read: {by: alice, key: secret, level: quorum}
    claim: {read: last, returns: null}
  - say: Alice deletes the letter while Rome is down. Oslo and Lima store a tombstone, but Rome has been down too long to get a hint.
    claim: {all: [{replica: oslo, key: secret, lacks: love-letter}, {replica: rome, key: secret, holds: love-letter}]}
  - pause: 60s
  - say: gc_grace has passed, so Oslo and Lima have purged the tombstone. They now have neither the letter nor a record of its deletion.
  - restart: rome
  - predict: Rome is back and still has the letter. A repair will run next. What will Alice read then?
    choices: {a: null, b: love-letter}
  - repair: all
  - until: converged
  - read: {by: alice, key: secret}
    answer: b
    claim: {all: [{replica: oslo, key: secret, holds: love-letter}, {replica: lima, key: secret, holds: love-letter}]}
  - say: The letter is back on every replica. The repair found it only in Rome, so it looked as if Oslo and Lima had missed a write.

expect:
  - converged
  - {replica: lima, key: secret, holds: love-letter}
  - violated: monotonic_reads

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A delete writes a tombstone, which is kept for gc_grace_seconds and then
# purged. A replica that misses it for longer brings the value back, unless
# it is repaired first. The default of ten days is thirty seconds here.

title: A Cassandra zombie after gc_grace
about: A replica misses a delete, and returns after the others have purged the tombstone.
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
  - say: Rome is down, and Alice deletes the letter. Oslo and Lima have a tombstone, but it is too late for a hint.
    claim: {all: [{replica: oslo, key: secret, lacks: love-letter}, {replica: rome, key: secret, holds: love-letter}]}
  - pause: 60s
  - say: gc_grace is over, so Oslo and Lima have purged the tombstone. Now they have neither the letter nor a record of its deletion.
  - restart: rome
  - predict: Rome is back with the letter. A repair will run next. What does Alice read then?
    choices: {a: null, b: love-letter}
  - repair: all
  - until: converged
  - read: {by: alice, key: secret}
    answer: b
    claim: {all: [{replica: oslo, key: secret, holds: love-letter}, {replica: lima, key: secret, holds: love-letter}]}
  - say: The letter is back, everywhere. The repair found it in Rome and nothing in Oslo and Lima, as if they had missed a write.

expect:
  - converged
  - {replica: lima, key: secret, holds: love-letter}

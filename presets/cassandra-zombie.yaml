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
  replication:
    leaderless:
      hints: {window: 5s}
      tombstones: {gc_grace: 30s, compact_every: 5s}

network: {latency: 20ms}

clients:
  - {name: alice, at: a}

data: {secret: love-letter}

script:
  - crash: c
  - pause: 40s
  - delete: {by: alice, key: secret, level: quorum}
  - pause: 1s
  - read: {by: alice, key: secret, level: quorum}
    claim: {read: last, returns: null}
  - say: c is down. Alice deletes the letter; a and b have a tombstone, and it is too late for a hint.
    claim: {all: [{replica: a, key: secret, lacks: love-letter}, {replica: c, key: secret, holds: love-letter}]}
  - pause: 60s
  - say: gc_grace is over, so a and b purge the tombstone. Now they have neither the letter nor a record of its deletion.
  - restart: c
  - predict: c comes back with what it had. Repair runs. What does Alice read?
    choices: {a: null, b: love-letter}
  - repair: all
  - until: converged
  - read: {by: alice, key: secret}
    answer: b
    claim: {all: [{replica: a, key: secret, holds: love-letter}, {replica: b, key: secret, holds: love-letter}]}
  - say: The letter is back, everywhere. Repair found it at c and nothing at a and b, as if they had missed a write.

expect:
  - converged
  - {replica: b, key: secret, holds: love-letter}

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A delete is a write: of a tombstone. It is kept for gc_grace_seconds - ten days - and then forgotten. A replica that
# missed it for longer brings the value back to life, unless it is repaired first. Ten days are thirty seconds here.
# (Cassandra manual, Tombstones: "zombies".)

title: The dead rise after gc_grace
about: A replica sleeps through a delete and wakes when everybody else has forgotten that there was one.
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
  - say: gc_grace is over. a and b compact, and forget the tombstone. Now they know of no letter and of no delete.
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

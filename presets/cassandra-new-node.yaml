# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A node that starts with auto_bootstrap: false owns its part of the ring at once, but has none of the data.
# A read at ONE that asks it finds nothing, and reports no error. (Measured with Cassandra 5.0.9, four nodes.)

title: "Cassandra's new node: it answers with nothing"
about: Cassandra. A fourth node joins without copying its keys, and a balance disappears until a repair.
seed: 1
system: cassandra

network: {latency: 20ms}

clients: [{name: alice, at: a}]

data: {balance: 250}

script:
  - read: {by: alice, key: balance}
    claim: {read: last, returns: 250}
  - say: a, b and c each hold Alice's balance. She reads at ONE, so one of them is enough.
    claim: {replica: a, key: balance, holds: 250}
  - pause: 5s
  - add_replica: {name: d, bootstrap: false, before: b}
  - pause: 5s
  - predict: d has joined without bootstrap, and taken the balance over from a. Alice reads again. What does she see?
    choices: {a: 250, b: null, c: an error}
  - read: {by: alice, key: balance}
    answer: b
    claim: {read: last, outcome: stale}
  - say: Nothing. a is no longer a replica of the key, so it asked d. d owns the key, but has never copied it.
    claim: {all: [{replica: a, key: balance, holds: 250}, {replica: d, key: balance, holds: null}]}
  - pause: 5s
  - repair: all
  - pause: 1s
  - read: {by: alice, key: balance}
    claim: {read: last, returns: 250}
  - say: A repair has filled d. With bootstrap, d would have copied its keys before it answered any read.
    claim: {replica: d, key: balance, holds: 250}

expect:
  - {stale_reads: 1}
  - {lost_writes: 0}
  - converged

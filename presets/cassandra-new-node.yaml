# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A node that starts with auto_bootstrap: false owns its part of the ring at once, but has none of the data.
# A read at ONE that asks it finds nothing, and reports no error. (Measured with Cassandra 5.0.9, four nodes.)

title: "Cassandra's new node: it answers with nothing"
about: A fourth Cassandra node joins without copying its keys, and a balance disappears until the next repair.
seed: 1
system: cassandra
cluster: {replicas: [oslo, lima, rome]}

network: {latency: 20ms}

clients: [{name: alice, at: oslo}]

data: {balance: 250}

script:
  - read: {by: alice, key: balance}
    claim: {read: last, returns: 250}
  - say: Oslo, Lima and Rome each hold Alice's balance. She reads at ONE, so a single answer is enough.
    claim: {replica: oslo, key: balance, holds: 250}
  - pause: 5s
  - add_replica: {name: bern, bootstrap: false, before: lima}
  - pause: 5s
  - predict: Bern has joined without bootstrapping, and has taken over the balance from Oslo. What will Alice see when she reads again?
    choices: {a: 250, b: null, c: an error}
  - read: {by: alice, key: balance}
    answer: b
    claim: {read: last, outcome: stale}
  - say: She sees nothing. Oslo is no longer a replica of the key, so it forwarded the read to Bern, which owns the key but has never copied it.
    claim: {all: [{replica: oslo, key: balance, holds: 250}, {replica: bern, key: balance, holds: null}]}
  - pause: 5s
  - repair: all
  - pause: 1s
  - read: {by: alice, key: balance}
    claim: {read: last, returns: 250}
  - say: A repair has copied the data to Bern. With bootstrapping, Bern would have copied its keys before answering any reads.
    claim: {replica: bern, key: balance, holds: 250}

expect:
  - {stale_reads: 1}
  - {lost_writes: 0}
  - converged
  - violated: monotonic_reads

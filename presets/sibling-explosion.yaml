# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Two people take turns writing one key, each on top of their own last read. Only the latest value of each is
# really concurrent. A server with one version vector for the whole key (Riak before 2.0) cannot detect that,
# and keeps every value. With a dot for each value (Riak since 2.0) it can. The script runs on both kinds.

title: Sibling explosion
about: The same four writes leave four siblings with one version vector per key, but only two if each value has its own dot.
seed: 9

cluster:
  replicas: [ams, lon, nyc]
  conflicts: siblings

network: {latency: 300ms}

clients:
  - {name: peter, at: ams}
  - {name: mary, at: ams}

key: vector

data:
  vector: {register: none, policy: siblings, versions: vector}
  dotted: {register: none, policy: siblings, versions: dotted}

script:
  - say: Two keys get the same writes. `vector` has one version vector for all its values. On `dotted`, each value also has its own ID, a dot.
  - write: {by: peter, key: vector, value: egg}
  - write: {by: peter, key: dotted, value: egg}
  - read: {by: peter, key: vector}
  - read: {by: peter, key: dotted}
  - write: {by: mary, key: vector, value: fig}
  - write: {by: mary, key: dotted, value: fig}
  - say: Peter writes egg and reads it. Mary has read nothing yet and writes fig.
    claim: {replica: ams, key: vector, siblings: [egg, fig]}
  - read: {by: mary, key: vector}
  - read: {by: mary, key: dotted}
    claim: {all: [{replica: ams, key: vector, siblings: [egg, fig]}, {replica: ams, key: dotted, siblings: [egg, fig]}]}
  - say: Neither had seen the other's write, so both values stay. So far the two keys behave alike.
    claim: {replica: ams, key: dotted, siblings: [egg, fig]}
  - predict: Peter has read only egg, and will now write ham. What will remain on `dotted`?
    choices: {a: ham, b: [fig, ham], c: [egg, fig, ham]}
    claim: {replica: ams, key: dotted, siblings: 2}
  - write: {by: peter, key: vector, value: ham}
  - write: {by: peter, key: dotted, value: ham}
  - read: {by: peter, key: dotted, level: all}
    answer: b
  - say: With dots, ham replaces the egg that Peter had seen. A single vector cannot show which value he saw, so on `vector` the egg stays too.
    claim: {all: [{replica: ams, key: dotted, siblings: [fig, ham]}, {replica: ams, key: vector, siblings: [egg, fig, ham]}]}
  - write: {by: mary, key: vector, value: jam}
  - write: {by: mary, key: dotted, value: jam}
  - until: converged
  - say: Mary writes jam. Now one key has four siblings and the other has two. The gap grows until a client reads all siblings before writing.
    claim: {all: [{replica: nyc, key: vector, siblings: 4}, {replica: nyc, key: dotted, siblings: [ham, jam]}]}
  - read: {by: mary, key: vector}
  - write: {by: mary, key: vector, value: tea}
  - until: converged

expect:
  - {replica: lon, key: vector, holds: tea}
  - {replica: lon, key: dotted, siblings: [ham, jam]}
  - lost_writes: 0

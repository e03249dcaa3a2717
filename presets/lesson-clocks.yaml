# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson clocks`: the order of events without the time of day, and then the order of values.
# (Lamport 1978; Fidge 1988; Mattern 1989; Parker et al. 1983.)

title: Logical clocks
about: Three people change one color. Which write came before which, if no clock can be trusted?
lesson:
  minutes: 6
  predict: from two vectors whether one write replaces the other, or both stay as siblings
  terms: [Lamport clock, vector clock, version vector, siblings]
  rule: Of two different vectors, one that is nowhere higher came before the other. If each is higher somewhere, they are concurrent.
  beyond: Vectors only find a conflict. The application must read the siblings and write one value.
  problems: [clocks]

cluster:
  replicas: [oslo, lima, tokyo]
  replication: {leaderless: {write: one, read: one, timeout: 10s}}
  conflicts: siblings
network:
  latency: 3s
  links: [{between: [oslo, lima], latency: 1200ms}]
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: tokyo}]
data: {color: blue}

script:
  - pause: 400ms
    show: lamport_clocks
  - write: {by: ann, key: color, value: green}
  - pause: 700ms
  - write: {by: cleo, key: color, value: red}
  - read: {by: cleo, key: color}
  - pause: 1200ms
  - read: {by: ben, key: color}
  - write: {by: ben, key: color, value: lilac}
  - pause: 900ms
  - say: A Lamport clock counts events. A replica adds 1 when it writes. When it receives a write, it takes the higher of both numbers and adds 1.
    claim: {replica: oslo, key: color, holds: green}
  - say: Oslo writes green (1). Lima receives it and counts on from there (2), and then writes lilac (3). Tokyo writes red (1).
    claim: {replica: lima, key: color, holds: lilac}
  - predict: An event is "before" another if bars and arrows lead from it to the other. Red has (1) and lilac has (3). Is red before lilac?
    choices: {a: "yes", b: "no"}
    note: Many say a, since 1 is less than 3 and red is further left. Ask how Lima could have known of red.
  - judge: {a: {not: {replica: lima, key: color, lacks: red}}, b: {replica: lima, key: color, lacks: red}}
    answer: b
  - say: No. Red has not reached Lima, so red and lilac are concurrent. Green and red both have (1), but only green is before lilac.
    claim: {all: [{replica: lima, key: color, lacks: red}, {replica: tokyo, key: color, holds: red}]}
  - pause: 10ms
    show: vector_clocks
  - say: "A vector clock counts the events at each replica. When Lima receives [1 0 0], it adopts each higher count, and adds 1 to its own: [1 1 0]."
    claim: {replica: lima, key: color, holds: lilac}
  - say: Green's [1 0 0] is nowhere higher than lilac's [1 2 0], so it is before. Red and lilac are each higher somewhere, so they are concurrent.
    claim: {replica: tokyo, key: color, holds: red}
  - pause: 10ms
    show: version_vectors
  - say: A value has a version vector, which counts only writes, and no receipts. So lilac's is 1 1 0, for green at Oslo and for itself at Lima.
    note: The event that wrote lilac had [1 2 0], because receiving green was an event at Lima. The value has [1 1 0].
    claim: {replica: lima, key: color, holds: lilac}
  - pause: 10ms
  - predict: This store drops a value only for one that comes after it. All messages will arrive. What does Ann read then?
    choices: {a: lilac, b: [red, lilac], c: [green, red, lilac]}
    note: Some say a, as the last write. Let them compare each row with the last one, place by place.
  - until: converged
  - read: {by: ann, key: color}
    answer: b
  - say: Red and lilac. Green is before lilac, so it is dropped. Red and lilac are concurrent, so both stay. Such values are siblings.
    claim: {replica: oslo, key: color, siblings: [red, lilac]}
  - write: {by: ann, key: color, value: plum}
  - write: {by: cleo, key: color, value: ice}
  - predict: A write replaces what its writer has read. Ann's plum replaces both siblings, and Cleo's ice only red. Is ice or plum before the other?
    choices: {a: ice, b: plum, c: neither}
    note: Many say a, because the sum of its counts is smaller. Ask about the last column.
  - until: converged
  - judge:
      a: {replica: oslo, key: color, holds: plum}
      b: {replica: oslo, key: color, holds: ice}
      c: {replica: oslo, key: color, siblings: [plum, ice]}
    answer: c
  - say: Neither. Plum is higher at Oslo and Lima, but lower at Tokyo. Each is higher somewhere, so they are concurrent and both stay.
    claim: {replica: tokyo, key: color, siblings: [plum, ice]}

expect: [converged, {lost_writes: 0}]

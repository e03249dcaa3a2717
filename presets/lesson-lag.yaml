# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson lag`: how long it takes until all agree, and that nothing limits it.

title: Lag, and the time to consistency
about: Four replicas at different distances. How long does it take until all have a write?
lesson:
  minutes: 4
  predict: how long a write takes until every replica has it, and what "usually within a second" is worth
  terms: [lag, time to consistency]
  rule: The slowest replica decides when all agree. Nothing limits that time, and "usually" is no promise.
  problems: [lag]

cluster:
  replicas: [rome, bern, cork, perth]
  replication: {leaderless: {n: 4, anti_entropy: {every: 2s}}}
network:
  latency: 40ms
  links:
    - {between: [rome, cork], latency: 100ms}
    - {between: [rome, perth], latency: 250ms}
    - {between: [bern, perth], latency: 250ms}
    - {between: [cork, perth], latency: 250ms}
clients: [{name: ann, at: rome}, {name: dora, at: perth}]
data: {price: 10}

script:
  - say: Four replicas hold a price. From Rome a message takes 40 ms to Bern, 100 ms to Cork and 250 ms to Perth.
    claim: {replica: rome, key: price, holds: 10}
  - predict: Ann will change the price in Rome. How long does it take until the replicas agree?
    choices: {a: 40 ms, b: 130 ms, c: 250 ms}
    note: Some say b, the average. Ask what a reader in Perth gets after 130 ms.
  - write: {by: ann, key: price, value: 12}
  - until: converged
  - judge: {a: {time_to_consistency: {max: 40ms}}, b: {time_to_consistency: {max: 130ms}}, c: {time_to_consistency: {max: 250ms}}}
    answer: c
  - say: "250 ms: that is the time to consistency. The slowest replica decided how long that took, not the average."
    claim: {all: [{replica: perth, key: price, holds: 12}, converged]}
  - write: {by: ann, key: price, value: 13}
  - pause: 150ms
  - say: Ann writes 13. After 150 ms only Perth lacks it. How far a replica is behind is its lag.
    claim: {all: [{replica: cork, key: price, holds: 13}, {replica: perth, key: price, holds: 12}]}
  - say: Suppose that one of four replicas lags, and ten reads each pick one at random. The chance that some read is stale is 1 - (3/4)^10 = 94 %.
    claim: {all: [{replica: rome, key: price, holds: 13}, {replica: bern, key: price, holds: 13}, {replica: perth, key: price, holds: 12}]}
    note: Each read picks one of the four at random. All ten miss Perth with a chance of 0.75 to the power of 10, which is 6 %.
  - until: converged
  - predict: Writes "usually arrive within a second". Perth will be cut off, and Ann will change 13 to 15. What does Dora read in Perth 2 s later?
    choices: {a: 13, b: 15, c: an error}
    note: Many take "usually within a second" for a promise and say b. Ask how a manual could limit a partition.
  - isolate: perth
  - write: {by: ann, key: price, value: 15}
  - pause: 2s
  - read: {by: dora, key: price}
    answer: a
  - say: Still 13. "Usually" says what is common and sets no limit. A partition stretches the lag for as long as it lasts.
    claim: {read: last, returns: 13}

expect: [{stale_reads: 1}]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson why`: keys, values and replicas, and two reasons to keep several replicas.

title: Why keep replicas?
about: A shop keeps the same price on two machines. What is the second one good for?
lesson:
  minutes: 3
  predict: what a second machine does for a reader who is far away, and when the first one fails
  terms: [key, value, replica, client, latency]
  rule: Data outlives a failed machine if another replica has it. A replica near a client can also answer sooner than a distant one.
  beyond: Every change must now reach several machines, and that takes time.
  problems: [why]

cluster:
  replicas: [oslo, perth]
  replication: {leaderless: {n: 2}}
network: {latency: 140ms}
clients: [{name: ann, at: oslo}, {name: zoe, at: perth}]
data: {price: 10, stock: 5}

script:
  - say: A store keeps each piece of data, a value, under a name, its key. Here the key is "price", and its value is 10.
    claim: {replica: oslo, key: price, holds: 10}
  - say: Two machines each hold a copy of it. They are called replicas. Ann and Zoe are clients, who read and write at a replica.
    claim: {replica: perth, key: price, holds: 10}
  - read: {by: zoe, key: price}
  - say: A message from Perth to Oslo takes 140 ms. That delay is the latency. Zoe has a replica nearby, so she reads 10 without that wait.
    claim: {all: [{read: last, returns: 10}, {read: last, took: {at_most: 1ms}}]}
  - predict: Ann will write 12 in Oslo, and it will reach Perth. Then Oslo's machine will fail. What can Ann read in Perth?
    choices: {a: 10, b: nothing, c: 12}
    note: This vote is easy, so that the class learns how to vote. Ask what would happen with Oslo alone.
  - write: {by: ann, key: price, value: 12}
  - until: converged
  - crash: oslo
  - read: {by: ann, at: perth, key: price}
    answer: c
  - say: "12. So stores keep several replicas for two reasons: machines fail, and readers are far away."
    claim: {read: last, returns: 12}

expect: [{lost_writes: 0}, {stale_reads: 0}]

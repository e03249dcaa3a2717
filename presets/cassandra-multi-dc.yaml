# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Cassandra in two data centres, three copies in each. LOCAL_QUORUM asks two of the three nearby, EACH_QUORUM asks
# two in each, QUORUM four of all six. A partition between the data centres shows what each of them is worth.
# (Cassandra manual, Architecture, Dynamo: "Picking consistency levels".)

title: LOCAL_QUORUM against EACH_QUORUM
about: Two data centres and a partition between them. One level goes on and promises little, the other promises and stops.
seed: 31
system: cassandra

cluster:
  replicas:
    - {name: ams, zone: eu}
    - {name: ber, zone: eu}
    - {name: par, zone: eu}
    - {name: nyc, zone: us}
    - {name: sfo, zone: us}
    - {name: yul, zone: us}
  replication:
    leaderless: {n: {eu: 3, us: 3}, write: local_quorum, read: local_quorum}

network:
  latency: 20ms
  links: [{between: [eu, us], latency: 90ms}]

clients:
  - {name: alice, at: ams}
  - {name: bob, at: nyc}
  - {name: carol, at: ber}

data: {price: 10, stock: 5}

script:
  - write: {by: alice, key: price, value: 12}
  - until: converged
  - say: Six copies of everything. Alice writes at LOCAL_QUORUM, and all six have it in no time.
    claim: {all: [{replica: ams, key: price, holds: 12}, {replica: yul, key: price, holds: 12}]}
  - partition: [[ams, ber, par], [nyc, sfo, yul]]
  - say: Now the ocean is wide. Nothing passes between the data centres.
  - write: {by: alice, key: price, value: 15}
  - pause: 200ms
  - read: {by: carol, key: price}
    claim: {all: [{read: last, returns: 15}, {timed_out: 0}, {refused: 0}]}
  - say: In Europe, LOCAL_QUORUM sees LOCAL_QUORUM - two of three and two of three overlap.
  - predict: Bob reads the price in New York, at LOCAL_QUORUM. What does he get?
    choices: {a: 15, b: 12}
  - read: {by: bob, key: price}
    answer: b
    claim: {all: [{read: last, stale: true}, {timed_out: 0}]}
  - say: Twelve, and without a word of warning. Quorums of two data centres have no replica in common.
    claim: {stale_reads: 1}
  - pause: 100ms
  - say: For the stock, Alice asks more - EACH_QUORUM, two of three on both sides of the ocean.
  - write: {by: alice, key: stock, value: 4, level: each_quorum}
  - until: {timed_out: 1}
  - predict: Alice's write has timed out. Carol reads the stock in Berlin. What does she get?
    choices: {a: 5, b: 4}
  - read: {by: carol, key: stock}
    answer: b
    claim: {all: [{replica: ams, key: stock, holds: 4}, {replica: nyc, key: stock, holds: 5}]}
  - say: Four. A timeout is no refusal. Europe has the write, America does not.
    claim: {timed_out: 1}
  - pause: 100ms
  - heal: all
  - say: The partition heals, and an operator lets the replicas compare what they hold.
  - set: {anti_entropy: {every: 1s}}
  - until: converged
  - read: {by: bob, key: price}
    claim: {read: last, returns: 15}
  - read: {by: bob, key: stock}
    claim: {read: last, returns: 4}
  - say: Everybody agrees again. LOCAL_QUORUM stayed up and was stale. EACH_QUORUM gave up, and yet its write stayed.

expect:
  - converged
  - lost_writes: 0
  - stale_reads: 1
  - timed_out: 1

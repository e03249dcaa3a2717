# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Azure Cosmos DB with one write region: its log is applied in its order everywhere, four replicas a region, three of
# them for an acknowledgement. The account is set to bounded staleness, so a read may ask for that or for less. What
# strong would cost is in the notes: there every write waits for every region.

title: "Cosmos DB: the levels of a far reader"
about: One log is replicated to two regions. See what each level returns in the distant region, and what it costs the writers.
seed: 8
system: cosmos

cluster:
  replicas:
    - {name: us1, zone: us}
    - {name: us2, zone: us}
    - {name: us3, zone: us}
    - {name: us4, zone: us}
    - {name: eu1, zone: eu}
    - {name: eu2, zone: eu}
    - {name: eu3, zone: eu}
    - {name: eu4, zone: eu}
  replication:
    multi_region:
      write_region: us
      level: bounded_staleness
      bound: {versions: 3, time: 5s}

network:
  latency: 2ms
  links: [{between: [us, eu], latency: 200ms}]

clients:
  - {name: ann, at: us2}
  - {name: bob, at: eu2}
  - {name: eve, at: eu3}

data: {price: 10, stock: 5}

script:
  - write: {by: ann, key: price, value: 11}
  - {pause: 50ms}
  - say: Ann writes 11 in the us region. Three of the four replicas there must acknowledge the write, and eu receives it later.
    claim: {all: [{replica: us1, key: price, holds: 11}, {replica: eu1, key: price, holds: 10}]}
  - read: {by: bob, key: price, level: eventual}
    claim: {read: last, returns: 10}
  - read: {by: bob, key: price, level: bounded_staleness}
    claim: {all: [{read: last, returns: 10}, {read: last, stale: {versions: 1}}]}
  - say: Bob reads 10 in eu, one version behind, which is within the bound of three. Without faults, eventual and bounded staleness look alike.
    claim: {replica: eu2, key: price, holds: 10}
  - until: converged

  - write: {by: bob, key: stock, value: 4}
  - say: Bob writes 4 in eu. His write must travel to the us region and back before any replica in eu has it.
    claim: {replica: eu2, key: stock, holds: 5}
  - {pause: 420ms}
  - predict: Bob will read the key that he has just written, at the session level. What will he get?
    choices: {a: 5, b: 4}
  - read: {by: bob, key: stock, level: session}
    answer: b
  - say: He gets 4. His session token specifies the oldest version that he may be shown, so he reads his own write.
    claim: {read: last, returns: 4}
  - until: converged
  - pause: 3s

  - partition: [[us], [eu]]
    act: Writers pay for the bound
  - say: Now a partition separates the regions. Ann will keep writing in the us region for as long as the bound allows.
    claim: {replica: us1, key: price, holds: 11}
  - write: {by: ann, key: price, value: 12}
  - {after: 100ms, write: {by: ann, key: price, value: 13}}
  - {after: 100ms, write: {by: ann, key: price, value: 14}}
  - {after: 100ms, write: {by: ann, key: price, value: 15}}
  - pause: 100ms
  - say: Three writes succeeded, but the fourth was refused because eu would have fallen too far behind.
    claim: {all: [{refused: 1}, {replica: us1, key: price, holds: 14}, {replica: eu1, key: price, holds: 11}]}
  - read: {by: eve, key: price, level: bounded_staleness}
    claim: {read: last, stale: {versions: 3}}
  - say: Eve reads 11. No reader is ever more than three versions behind, but writers pay for this guarantee during a partition.
    claim: {read: last, returns: 11}
  - heal: all
  - until: converged
  - pause: 3s
  - write: {by: ann, key: price, value: 15}
  - until: {replica: eu1, key: price, holds: 15}
  - until: converged
  - read: {by: eve, key: price, level: consistent_prefix}
    claim: {read: last, returns: 15}
  - say: The partition is over. Eve reads at consistent prefix, which returns a prefix of the log from one replica, with no limit on staleness.
    claim: converged
  - say: Try running the preset again with the level set to strong. Each write then needs a round trip to eu, so none succeeds in the partition.

expect:
  - converged: {within: 30s}
  - lost_writes: 0
  - refused: 1

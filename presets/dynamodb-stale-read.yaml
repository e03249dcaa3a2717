# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# One DynamoDB table in one region: three copies of each item, one of them the leader. A write is acknowledged when
# two have it. A read asks any one of them, at random, unless it asks to be strongly consistent: then the leader
# answers. (Amazon DynamoDB Developer Guide, "Read consistency"; Elhemali et al., USENIX ATC 2022, section 3.)

title: A stale read in DynamoDB
about: DynamoDB's default read may be stale. A strongly consistent read goes to the leader and is never stale.
seed: 4
system: dynamodb

cluster:
  replicas: [zone-a, zone-b, zone-c]     # one table, its leader, its two followers
  replication:
    multi_region: {timeout: 1500ms, election: {timeout: 10s}}     # nobody else is to lead during a short partition

network:
  latency: 20ms
  links: [{between: [zone-a, zone-c], latency: 600ms}]

clients:
  - {name: shop, at: zone-a}
  - {name: reader, at: zone-c}

data: {stock: 5}

script:
  - isolate: zone-c
  - say: zone-a is the leader. Its link to zone-c is slow today, and now zone-c is cut off completely.
    claim: {primary: zone-a}
  - write: {by: shop, key: stock, value: 4}
  - pause: 100ms
  - say: One item is sold. The write is acknowledged because two of the three replicas, zone-a and zone-b, have it.
    claim:
      all:
        - {replica: zone-b, key: stock, holds: 4}
        - {replica: zone-c, key: stock, holds: 5}
        - {timed_out: 0}
  - predict: A reader in zone-c makes a default read. How many items will it report?
    choices: {a: 5, b: 4}
  - read: {by: reader, key: stock}
    answer: a
    claim: {read: last, stale: true}
  - say: It reports five. The default is an eventually consistent read, which costs half as much and can be answered by any replica.
    claim: {stale_reads: 1}
  - say: The same reader will try again, this time with a strongly consistent read.
  - read: {by: reader, key: stock, level: strong}
    claim: {timed_out: 1}
  - say: The read gets no answer. The replica in zone-c is up, but only the leader may answer a strong read.
    claim: {read: last, outcome: error}
  - heal: all
  - until: converged
  - write: {by: shop, key: stock, value: 3}
  - pause: 100ms
  - say: The partition has healed and another item is sold. The link is still slow. Next, the reader will try the strong read again.
    claim: {all: [{replica: zone-b, key: stock, holds: 3}, {replica: zone-c, key: stock, holds: 4}]}
  - read: {by: reader, key: stock, level: strong}
    claim: {all: [{read: last, returns: 3}, {read: last, stale: false}]}
  - say: The read returns three. The leader's answer is correct, but the round trip took over a second.
    claim: {read: last, took: 1s}
  - until: converged
  - read: {by: reader, key: stock}
    claim: {all: [{read: last, returns: 3}, {stale_reads: 1}]}
  - say: Now zone-c has the write too. Eventually consistent reads are stale only for a while.
    claim: converged

expect:
  - converged: {within: 5s}
  - stale_reads: 1
  - timed_out: 1

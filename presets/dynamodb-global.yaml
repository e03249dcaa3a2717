# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A DynamoDB global table in its default mode. Each region is a table of its own: three copies of each item, one of
# them the leader, a write acknowledged by two. Between regions writes travel later, and of each item the last writer
# wins. A condition is judged in the region of its client: elsewhere the same condition may hold as well.

title: A DynamoDB global table sells one seat twice
about: A condition is checked only in its own region. Two regions can both accept a write, and one of them is then lost.
seed: 17
system: dynamodb-global

cluster:
  replicas:
    - {name: us1, zone: us}
    - {name: us2, zone: us}
    - {name: us3, zone: us}
    - {name: eu1, zone: eu}
    - {name: eu2, zone: eu}
    - {name: eu3, zone: eu}

network:
  latency: 2ms
  links: [{between: [us, eu], latency: 300ms}]

clients:
  - {name: ann, at: us2}
  - {name: cid, at: us3}
  - {name: bob, at: eu2}

data: {motto: hello}

script:
  - say: There are two regions of three replicas each, led by us1 and eu1. A write needs a majority only in its own region.
  - write: {by: ann, key: motto, value: howdy}
  - {pause: 50ms}
  - predict: Ann has received her OK in the us region. Bob immediately makes a strongly consistent read in eu. What will he get?
    choices: {a: hello, b: howdy}
  - read: {by: bob, key: motto, level: strong}
    answer: a
  - say: A strong read is strong only within its region. Ann's write has not reached eu yet.
    claim: {all: [{replica: us1, key: motto, holds: howdy}, {replica: eu1, key: motto, holds: hello}]}
  - until: converged
  - read: {by: bob, key: motto, level: strong}
    claim: {read: last, returns: howdy}

  - write: {by: ann, key: seat 1, value: ann, if_absent: true}
  - write: {by: cid, key: seat 1, value: cid, if_absent: true}
  - say: One seat is free. Ann and Cid both book it in the same region, each on condition that nobody else has it.
    claim: {replica: us1, key: seat 1, holds: null}
  - until: {refused: 1}
  - until: converged
  - say: The leader checked one request after the other. The first got the seat, and the second was refused.
    claim: {refused: 1}

  - write: {by: ann, key: seat 2, value: ann, if_absent: true}
  - {after: 10ms, write: {by: bob, key: seat 2, value: bob, if_absent: true}}
  - say: Now Ann and Bob book another seat at the same time, in different regions.
    claim: {replica: eu1, key: seat 2, holds: null}
  - pause: 50ms
  - say: Each leader found that the seat was free, so both bookings were accepted.
    claim:
      all:
        - {replica: us1, key: seat 2, holds: ann}
        - {replica: eu1, key: seat 2, holds: bob}
        - {refused: 1}
  - predict: Who will have the seat in the end?
    choices: {a: ann, b: bob, c: both, d: nobody}
  - until: converged
  - read: {by: ann, key: seat 2, level: strong}
    answer: b
    claim: {lost_writes: 1}
  - say: The later timestamp wins in both regions. Ann's booking was acknowledged and then lost, without any error.
    claim: {all: [{replica: us1, key: seat 2, holds: bob}, {replica: eu1, key: seat 2, holds: bob}]}

expect:
  - converged: {within: 10s}
  - lost_writes: 1
  - refused: 1

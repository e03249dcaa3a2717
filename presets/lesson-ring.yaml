# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson ring`: where keys live, what a new replica takes over, and what a second data centre adds.
# (Karger et al. 1997; DeCandia et al. 2007, §4.2; Cassandra manual, "Adding, replacing, moving and removing nodes".)

title: The ring
about: A hash ring gives each key its owners. A replica joins, and a partition separates two data centres.
lesson:
  minutes: 6
  predict: which keys move when a replica joins, and what a local quorum reads in another data centre
  terms: [ring, data centre]
  rule: On a ring, a new replica takes over some keys, and all others stay where they are. Local quorums overlap only within one data centre.
  problems: [ring]
  goal:
    say: Press a until you see the price. Make Ann's write time out, although both owners in Europe store it.
    actions: 3
    reached: {all: [{write: last, by: ann, outcome: error}, {replica: par, key: price, lacks: 10}, {replica: ams, key: price, lacks: 10}]}
    hints:
      - While a replica joins, a write waits for one more answer.
      - Add a replica (:add-replica), freeze it (6, z), write the price in par (3, w), and run (Space).
    solution: [add_replica: {name: rom, zone: eu}, freeze: rom, write: {by: ann, key: price, value: 11}, pause: 3s]

system: cassandra
cluster:
  replicas:
    - {name: ams, zone: eu}
    - {name: ber, zone: eu}
    - {name: par, zone: eu}
    - {name: nyc, zone: us}
    - {name: sfo, zone: us}
  replication:
    leaderless: {n: {eu: 2, us: 2}, write: local_quorum, read: local_quorum}
network:
  latency: 20ms
  links: [{between: [eu, us], latency: 90ms}]
clients: [{name: ann, at: par}, {name: ben, at: nyc}]
data: {cart: tea, name: ann, price: 10}

script:
  - write: {by: ann, key: price, value: 12}
  - pause: 1s
  - say: Europe (eu) and America (us) are two data centres. Europe's replicas stand on a ring, which leads from ams over ber and par back to ams.
    claim: converged
  - say: Europe keeps two copies of each key. A hash puts the key on the ring (▲), and the next two replicas own it (●).
    claim: {all: [{replica: par, key: price, holds: 12}, {replica: ber, key: cart, holds: tea}, {replica: ams, key: cart, lacks: tea}]}
  - say: On the ring, the key "price" lies between ber and par. Next come par and ams. So these two have Ann's 12, and ber has no copy.
    claim: {all: [{replica: par, key: price, holds: 12}, {replica: ams, key: price, holds: 12}, {replica: ber, key: price, lacks: 12}]}
  - predict: The keys "cart" and "name" lie between ams and ber. A new replica, rom, will join the ring after par. Which keys will it own?
    choices: {a: all three, b: none, c: only the price}
    note: Many expect that everything is dealt out again, as with a hash modulo the number of replicas.
  - add_replica: {name: rom, zone: eu}
  - read: {by: ann, key: price}
  # A joining replica gets the writes of its future keys, so these three writes show which they are.
  - write: {by: ann, key: cart, value: jam}
  - pause: 200ms
  - write: {by: ann, key: name, value: anna}
  - pause: 200ms
  - write: {by: ann, key: price, value: 15}
  - pause: 200ms
  - judge:
      a: {any: [{replica: rom, key: cart, holds: jam}, {replica: rom, key: name, holds: anna}]}
      b: {replica: rom, key: price, lacks: 15}
      c: {replica: rom, key: price, holds: 15}
    answer: c
  - say: Only the price will move, from ams to rom (○). The other keys stay, which is called consistent hashing. Ann's new 15 already reaches rom.
    claim: {all: [{replica: rom, key: price, holds: 15}, {replica: rom, key: cart, lacks: jam}]}
  - say: rom may lack older data, so it answers no reads until it has copied from ams. Until then a write waits for 2 + 1, the two owners and rom.
    claim: {all: [{replica: rom, key: price, holds: 15}, {write: last, outcome: ok}]}
  - until: settled
  - write: {by: ann, key: price, value: 18}
  - pause: 1s
  - say: rom has joined, and now owns the price with par. Ann's 18 does not go to ams, which is left with an old copy.
    claim: {all: [{replica: rom, key: price, holds: 18}, {replica: ams, key: price, holds: 15}]}
  - say: America has two copies of its own. Ann waited only for the two in Europe. A majority within one data centre is a local quorum.
    claim: {all: [{replica: nyc, key: price, holds: 18}, {replica: sfo, key: price, holds: 18}]}
  - partition: [[ams, ber, par, rom], [nyc, sfo]]
  - predict: A partition separates Europe, on the left, from America. Ann will write 20 in par, and then Ben will read in nyc. What does he get?
    choices: {a: 20, b: an error, c: 18}
    note: Both use a quorum. Ask of which replicas each of them is a majority.
  - write: {by: ann, key: price, value: 20}
  - pause: 200ms
  - read: {by: ben, key: price}
    answer: c
  - say: The old 18, although Ann got an OK. Both sides go on working, but their local quorums have no replica in common.
    claim: {all: [{read: last, stale: true}, {write: last, outcome: ok}]}
  - heal: all
  - until: converged
  - pause: 1s
  - say: The partition has healed, and all four owners have 20. Only ams still has its old copy, which nobody reads.
    claim: {all: [{replica: nyc, key: price, holds: 20}, {replica: sfo, key: price, holds: 20}, {replica: ams, key: price, holds: 15}]}

expect: [converged, {lost_writes: 0}, {stale_reads: 1}]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Redis replicates asynchronously: the primary says OK first and streams later. WAIT tells how many replicas have
# acknowledged the client's last write. It counts; it neither undoes anything nor promises that the write survives.
# (redis.io: "WAIT does not make Redis a strongly consistent system".)

title: Redis WAIT counts replicas, and undoes nothing
about: A Redis primary with one replica. WAIT reports how many replicas have a write, and the write stays even if that is 0.
seed: 11
system: redis

cluster:
  replicas: [redis1, redis2]
  replication:
    primary: {max_lag: 3s}     # min-replicas-max-lag is 10 s by default, too long to watch

network:
  latency: 100ms

clients:
  - {name: alice, at: redis1}
  - {name: bob, at: redis2}

data: {stock: 10}

script:
  - write: {by: alice, key: stock, value: 9, wait: {replicas: 1, timeout: 1s}}
  - say: redis1 takes the writes and streams them to redis2. Alice sells one item, and then sends WAIT 1 1000.
  - pause: 500ms
  - say: "WAIT answered 1 after one round trip: redis2 has it."
    claim: {all: [{replica: redis2, key: stock, holds: 9}, {timed_out: 0}]}
  - write: {by: alice, key: stock, value: 8, wait: {replicas: 2, timeout: 1s}}
  - say: Now she sells another and sends WAIT 2 1000, although there is only one replica.
  - pause: 1500ms
  - say: It waited for a whole second and answered 1. WAIT returns no error when too few replicas have the write.
    claim: {all: [{refused: 0}, {timed_out: 0}, {replica: redis2, key: stock, holds: 8}]}
  - freeze: redis2
  - write: {by: alice, key: stock, value: 7, wait: {replicas: 1, timeout: 1s}}
  - pause: 1500ms
  - say: redis2 is frozen. WAIT answered 0, and redis1 keeps the write all the same.
    claim: {all: [{replica: redis1, key: stock, holds: 7}, {replica: redis2, key: stock, holds: 8}]}
  - predict: redis2 will resume. What does Bob read there a second later?
    choices: {a: 8, b: 7, c: 10}
  - thaw: redis2
  - pause: 1s
  - read: {by: bob, key: stock}
    answer: b
  - say: 7. The stream waited in redis2's socket, so nothing was lost.
  - write: {by: bob, key: stock, value: 99}
  - pause: 500ms
  - say: Bob's write gets READONLY, because a replica takes no writes. To make the primary refuse risky writes too, set min-replicas-to-write.
    claim: {refused: 1}
  - set: {min_replicas: 1}
  - isolate: redis1
  - write: {by: alice, key: stock, value: 6}
  - pause: 5s
  - say: redis2 has now been silent for longer than max-lag. redis1 accepted the 6 earlier, when the lag was still short.
    claim: {all: [{replica: redis1, key: stock, holds: 6}, {refused: 1}]}
  - write: {by: alice, key: stock, value: 5}
  - pause: 1s
  - say: "NOREPLICAS: the next write is refused, and nothing was done."
    claim: {all: [{refused: 2}, {replica: redis1, key: stock, holds: 6}]}
  - heal: all
  - until: converged

expect:
  - converged: {within: 5s}
  - lost_writes: 0
  - refused: 2
  - timed_out: 0
  - {replica: redis2, key: stock, holds: 6}

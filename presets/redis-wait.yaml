# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Redis replicates asynchronously: the primary says OK first and streams later. WAIT tells how many replicas have
# acknowledged the client's last write. It counts; it neither undoes anything nor promises that the write survives.
# (redis.io: "WAIT does not make Redis a strongly consistent system".)

title: Redis WAIT counts replicas, and undoes nothing
about: A Redis primary has one replica. WAIT reports how many replicas have a write, but the write stays even if the answer is 0.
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
  - say: redis1 accepts the writes and streams them to redis2. Alice sells one item and then sends WAIT 1 1000.
  - pause: 500ms
  - say: WAIT returned 1 after one round trip, which means that redis2 has the write.
    claim: {all: [{replica: redis2, key: stock, holds: 9}, {timed_out: 0}]}
  - write: {by: alice, key: stock, value: 8, wait: {replicas: 2, timeout: 1s}}
  - say: Now she sells another item and sends WAIT 2 1000, although there is only one replica.
  - pause: 1500ms
  - say: WAIT blocked for a whole second and then returned 1. It does not return an error when too few replicas have the write.
    claim: {all: [{refused: 0}, {timed_out: 0}, {replica: redis2, key: stock, holds: 8}]}
  - freeze: redis2
  - write: {by: alice, key: stock, value: 7, wait: {replicas: 1, timeout: 1s}}
  - pause: 1500ms
  - say: redis2 is frozen. WAIT returned 0, but redis1 keeps the write anyway.
    claim: {all: [{replica: redis1, key: stock, holds: 7}, {replica: redis2, key: stock, holds: 8}]}
  - predict: redis2 will resume. What will Bob read there a second later?
    choices: {a: 8, b: 7, c: 10}
  - thaw: redis2
  - pause: 1s
  - read: {by: bob, key: stock}
    answer: b
  - say: He reads 7. The replication stream was waiting in redis2's socket, so nothing was lost.
  - write: {by: bob, key: stock, value: 99}
  - pause: 500ms
  - say: Bob's write fails with READONLY, as replicas accept no writes. To make the primary refuse risky writes too, set min-replicas-to-write.
    claim: {refused: 1}
  - set: {min_replicas: 1}
  - isolate: redis1
  - write: {by: alice, key: stock, value: 6}
  - pause: 5s
  - say: redis2 has now been silent for longer than max-lag. redis1 accepted the 6 earlier, when the lag was still short.
    claim: {all: [{replica: redis1, key: stock, holds: 6}, {refused: 1}]}
  - write: {by: alice, key: stock, value: 5}
  - pause: 1s
  - say: The next write is refused with NOREPLICAS, and changes nothing.
    claim: {all: [{refused: 2}, {replica: redis1, key: stock, holds: 6}]}
  - heal: all
  - until: converged

expect:
  - converged: {within: 5s}
  - lost_writes: 0
  - refused: 2
  - timed_out: 0
  - {replica: redis2, key: stock, holds: 6}

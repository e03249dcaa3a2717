# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Redis replicates asynchronously: the primary says OK first and streams later. WAIT tells how many replicas have
# acknowledged the client's last write. It counts; it neither undoes anything nor promises that the write survives.
# (redis.io: "WAIT does not make Redis a strongly consistent system".)

title: WAIT counts, and undoes nothing
about: A Redis primary with one replica. WAIT answers 1, 1 of 2, and 0 - and the write is there all the same.
seed: 11
system: redis

cluster:
  replicas: [redis1, redis2]
  replication:
    primary: {max_lag: 3s}     # min-replicas-max-lag is 10 s out of the box: long to wait for

network:
  latency: 100ms

clients:
  - {name: alice, at: redis1}
  - {name: bob, at: redis2}

data: {stock: 10}

script:
  - say: redis1 takes the writes and streams them to redis2. Alice sells one and asks WAIT 1 1000.
  - write: {by: alice, key: stock, value: 9, wait: {replicas: 1, timeout: 1s}}
  - pause: 500ms
  - say: "WAIT answered 1 after one round trip: redis2 has it."
    claim: {all: [{replica: redis2, key: stock, holds: 9}, {timed_out: 0}]}
  - say: Now WAIT 2 1000, with one replica in the world.
  - write: {by: alice, key: stock, value: 8, wait: {replicas: 2, timeout: 1s}}
  - pause: 1500ms
  - say: It waited its whole second and answered 1. Fewer than asked for is an answer, not an error.
    claim: {all: [{refused: 0}, {timed_out: 0}, {replica: redis2, key: stock, holds: 8}]}
  - freeze: redis2
  - write: {by: alice, key: stock, value: 7, wait: {replicas: 1, timeout: 1s}}
  - pause: 1500ms
  - say: redis2 is paused. WAIT answered 0, and redis1 keeps the write all the same.
    claim: {all: [{replica: redis1, key: stock, holds: 7}, {replica: redis2, key: stock, holds: 8}]}
  - predict: redis2 goes on. What does Bob read there?
    choices: {a: 8, b: 7, c: 10}
  - thaw: redis2
  - pause: 1s
  - read: {by: bob, key: stock}
    answer: b
  - say: The stream waited in redis2's socket. Now Bob tries to write there himself.
  - write: {by: bob, key: stock, value: 99}
  - pause: 500ms
  - say: "READONLY: a replica takes no writes. Who wants a refusal instead of a risk sets min-replicas-to-write."
    claim: {refused: 1}
  - set: {min_replicas: 1}
  - isolate: redis1
  - write: {by: alice, key: stock, value: 6}
  - pause: 5s
  - say: redis1 has not heard of redis2 for more than max-lag. It accepted 6 - the lag was short then.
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

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A shop takes orders in Redis. Its primary was cut off, the Sentinels promoted another, and now the partition
# has healed. The old primary keeps its role for ten more seconds, because a Sentinel checks it only every ten
# seconds and first gives it time to step down by itself. The writes that it acknowledges meanwhile are lost.
# (Measured with Redis 7.0.15 and 7.4.1, three servers with a Sentinel each: 10.0 to 10.8 s.)

title: Redis loses orders after the heal
about: For ten seconds after a partition heals, the old primary under Redis Sentinel acknowledges writes that it will lose.
seed: 3
system: redis

cluster:
  replicas: [redis1, redis2, redis3]
  replication:
    primary:
      priorities: {redis2: 50}
      failover: {after: 3s}     # down-after-milliseconds is 30 s by default

network: {latency: 20ms}

clients:
  - {name: alice, at: redis1}
  - {name: bob, at: redis2}

data: {order: none}

script:
  - partition: [[redis1], [redis2, redis3]]
  - until: {primary: redis2}
  - say: redis1 was cut off, and the Sentinels promoted redis2. Nobody has ordered anything yet.
    claim: {all: [{primary: redis1}, {primary: redis2}, {lost_writes: 0}]}
  - heal: all
  - pause: 5s
  - say: The network was repaired five seconds ago, so all servers can reach each other. Alice is still connected to redis1.
    claim: {primary: redis1}
  - write: {by: alice, key: order, value: tea}
    claim: {all: [{refused: 0}, {replica: redis1, key: order, holds: tea}]}
  - say: She orders tea, and redis1 says OK. Both servers act as the primary, although no partition separates them.
    claim: {all: [{primary: redis1}, {primary: redis2}]}
  - until: {not: {primary: redis1}}
  - say: Ten seconds after the partition healed, a Sentinel tells redis1 to follow redis2. redis1 requests a full copy of the data and waits.
    claim: {replica: redis1, key: order, holds: tea}
  - predict: Nobody else orders anything. What will Alice read once all servers agree?
    choices: {a: tea, b: none}
  - until: converged
  - read: {by: alice, key: order}
    answer: b
    claim: {lost_writes: 1}
  - say: Alice's order is lost. After you repair a network, wait half a minute before you accept writes again.
    claim: {not: {primary: redis1}}

expect:
  - converged
  - lost_writes: 1

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson redis`: the primary fails right after its OK. (redis.io, "High
# availability with Redis Sentinel": what the isolated primary accepted is lost for ever.)

title: "Real systems: Redis"
about: The primary says OK and fails, and a replica takes over. Where is the write?
lesson:
  minutes: 3
  predict: where a write is that a Redis primary has acknowledged, when that primary fails
  terms: [monitor, failover, term]
  rule: By default, an OK from Redis means only that the primary has the write. What the new primary has not received is gone after a failover.
  problems: [redis]

system: redis
cluster:
  replicas: [redis1, redis2, redis3]
  replication: {primary: {priorities: {redis2: 50}, failover: {after: 3s}}}
network: {latency: 50ms}
clients: [{name: ann, at: redis1}, {name: ben, at: redis2}]
data: {order: none}

script:
  - say: Redis has one primary, which takes all writes and sends them on. Monitors (Redis Sentinel) watch it and replace it if it fails.
    claim: {all: [{primary: redis1}, {replica: redis1, key: order, holds: none}]}
  - say: Such a replacement is a failover. Each failover begins a new term, so the cards will show term 2 after the first one.
    claim: {primary: redis1}
  - isolate: redis1
  - write: {by: ann, key: order, value: tea}
  - say: The primary, redis1, loses contact with its replicas. Ann orders tea there, and gets an OK.
    claim: {all: [{write: last, outcome: ok}, {replica: redis1, key: order, holds: tea}, {replica: redis2, key: order, holds: none}]}
  - predict: Now redis1 will crash, and a replica will take over. Then Ben reads Ann's order at the new primary. What does he get?
    choices: {a: tea, b: none}
    note: "Most say a: that is what the replica is for. Ask whom the primary asks before it says OK."
  - crash: redis1
  - until: {primary: redis2}
  - read: {by: ben, key: order}
    answer: b
  - say: Nothing. Only redis1 had Ann's tea, in memory, and lost it in the crash. By default, OK means only that the primary has the write.
    claim: {all: [{read: last, returns: none}, {replica: redis1, key: order, lacks: tea}]}
  - pause: 2s
  - say: redis1 was silent for 3 s (the default is 30 s), so the monitors made redis2 the primary for term 2. Now redis3 follows it too.
    claim: {all: [{primary: redis2}, {replica: redis2, key: order, holds: none}]}

expect: [{lost_writes: 1}]

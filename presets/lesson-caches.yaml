# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson caches`: two races that leave an old value in a cache, and what a lease and a TTL do about them.

title: Caches
about: A cache keeps a copy of a price, and every write deletes that copy. How can it still serve an old price?
lesson:
  minutes: 6
  predict: when a cache keeps an old value although every write deletes it, and which remedy helps
  terms: [cache, lease, TTL]
  rule: A fill can put an old value back after a delete. A lease stops a slow fill, but not a load from a lagging replica.
  beyond: A TTL only limits how long an old value stays. To stop both races, use leases and load from the primary.
  problems: [caches]

system: postgres
cluster:
  replicas: [db1, db2]
  replication: {postgres: {apply: 2s}}
network: {latency: 1ms}
cache: {latency: 200ms}
clients: [{name: ann, at: db1}, {name: ben, at: db1}]
data: {price: 10}

script:
  - read: {by: ben, key: price}
  - pause: 200ms
  - say: A cache stands in front of the database. Ben's read misses it (1), loads the price from db1 (2), and fills the cache with it (3).
    claim: {cache: price, holds: 10}
  - read: {by: ben, key: price}
  - write: {by: ann, key: price, value: 12}
  - until: converged
  - say: His next read is a hit (4), and db1 is not asked. Ann commits a new price (5), and then deletes the old one from the cache (6).
    claim: {all: [{read: last, returns: 10}, {cache: price, holds: null}, {replica: db1, key: price, holds: 12}]}
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
  - write: {by: ann, key: price, value: 15}
  - until: converged
  - predict: Ben's fill of 12 is held up in the network. Ann commits 15 and deletes. The fill will arrive next. What does Ben read an hour later?
    choices: {a: 15, b: nothing, c: 12}
    note: Most say a, because Ann has deleted the key. Ask what was in the cache when her delete arrived.
  - cache: {do: deliver, message: fill}
  - pause: 1h
  - read: {by: ben, key: price}
    answer: c
  - say: Still 12. This is a race, in which the delete (4) came before the slow fill (5). The old price stays until the next write.
    claim: {all: [{read: last, stale: true}, {cache: price, holds: 12}, {replica: db1, key: price, holds: 15}]}
  - cache: {do: evict, key: price}
  - set: {cache: {fill: lease}}
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
  - say: We begin again with an empty cache, and try a remedy. Ben's miss gets a lease (1), a permit for one fill. His fill is held up again.
    claim: {all: [{read: last, returns: 15}, {cache: price, holds: null}]}
  - write: {by: ann, key: price, value: 20}
  - until: converged
  - cache: {do: deliver, message: fill}
  - pause: 100ms
  - say: A delete ends a lease. Ann's delete (4) came first, so the cache refuses Ben's old 15 (5). It stays empty, and the next read will load 20.
    claim: {all: [{cache: price, holds: null}, {replica: db1, key: price, holds: 20}]}
  - set: {cache: {load_from: db2}}
  - write: {by: ann, key: price, value: 25}
  - pause: 200ms
  - read: {by: ben, key: price}
  - predict: Ben now loads from the standby db2. After Ann's delete he gets a new lease, and loads the old 20. What will the cache hold after his fill?
    choices: {a: nothing, b: 20}
    note: Most say a, because the lease has just helped. Ask which delete would end this lease.
  - pause: 200ms
  - judge: {a: {cache: price, holds: null}, b: {cache: price, holds: 20}}
    answer: b
  - say: The old 20, from db2 (4). Ben got his lease (3) after the delete (2), so nothing ended it, and the cache took his fill (5).
    claim: {all: [{cache: price, holds: 20}, {replica: db2, key: price, holds: 20}, {replica: db1, key: price, holds: 25}]}
  - pause: 1h
  - read: {by: ben, key: price}
  - say: An hour later db2 has 25, but the cache serves 20. A lease stops only a fill that a delete has overtaken. It never checks the value.
    claim: {all: [{read: last, returns: 20}, {replica: db2, key: price, holds: 25}]}
  - set: {cache: {ttl: 10s}}
  - write: {by: ann, key: price, value: 30}
  - pause: 200ms
  - read: {by: ben, key: price}
  - pause: 200ms
  - say: db2 lags again, so Ben has filled the cache with the old 25. But with a time to live (TTL) of 10 s, that entry expires by itself.
    claim: {all: [{cache: price, holds: 25}, {replica: db2, key: price, holds: 25}, {replica: db1, key: price, holds: 30}]}
  - pause: 11s
  - say: The entry has expired, so the next read will load 30. A TTL prevents no race, but it limits how long the old price stays.
    claim: {all: [{cache: price, holds: null}, {replica: db2, key: price, holds: 30}]}

expect: [converged]

# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson caches`: two races that leave an old value in a cache, and what a lease and a TTL do about them.

title: Caches
about: A cache keeps a copy of a price, and every write deletes that copy. Can the cache still serve an old price?
lesson:
  minutes: 6
  predict: whether a cache can keep an old value if every write deletes the entry, and which remedy helps
  terms: [cache, lease, TTL]
  rule: A fill can put an old value back after a delete. A lease protects against a slow fill, but not against loading from a lagging replica.
  beyond: A TTL only limits how long an old value stays in the cache. To prevent both races, use leases and load from the primary.
  problems: [caches]

system: postgres
cluster:
  replicas: [db1, db2]
  replication: {postgres: {apply: 2s}}
network: {latency: 1ms}
cache: {latency: 200ms, instances: [web1, web2]}     # only the last question uses web2
clients: [{name: ann, at: db1}, {name: ben, at: db1}]
data: {price: 10}

script:
  - read: {by: ben, key: price}
  - pause: 200ms
  - say: A cache sits in front of the database. Ben's read misses the cache, loads the price from db1 and fills the cache with it.
    claim: {cache: price, instance: web1, holds: 10}
  - read: {by: ben, key: price}
  - write: {by: ann, key: price, value: 12}
  - until: converged
  - say: His next read is a hit, so it never reaches db1. Ann then commits a new price and deletes the old price from the cache.
    claim: {all: [{read: last, returns: 10}, {cache: price, instance: web1, holds: null}, {replica: db1, key: price, holds: 12}]}
  - set: {cache: {on_write: set}}
  - cache: {do: hold, message: invalidation}
  - write: {by: ann, key: price, value: 11}
  - pause: 100ms
  - write: {by: ben, key: price, value: 12, context: none}
  - until: converged
  - cache: {do: deliver, message: invalidation}
  - pause: 100ms
  - say: Why not set the entry instead? Here Ann commits 11 and then Ben commits 12, but her set arrives last, so the cache keeps the old 11.
    claim: {all: [{cache: price, instance: web1, holds: 11}, {replica: db1, key: price, holds: 12}]}
  - set: {cache: {on_write: delete}}
  - cache: {do: evict, key: price}
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
  - write: {by: ann, key: price, value: 15}
  - until: converged
  - predict: Back to deletes. Ben's fill of 12 is delayed while Ann commits 15 and deletes the entry. The fill arrives next. What will Ben read in an hour?
    choices: {a: 15, b: nothing, c: 12}
    note: Most choose a, because Ann has deleted the entry. Ask what was in the cache when her delete arrived.
  - cache: {do: deliver, message: fill}
  - pause: 1h
  - read: {by: ben, key: price}
    answer: c
  - say: He still reads 12. In this race, the delete (4) arrived before the slow fill (5), so the old price stays cached until the next write.
    claim: {all: [{read: last, stale: true}, {cache: price, instance: web1, holds: 12}, {replica: db1, key: price, holds: 15}]}
  - cache: {do: evict, key: price}
  - set: {cache: {fill: lease}}
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
    claim: {all: [{read: last, returns: 15}, {cache: price, instance: web1, holds: null}]}
  - write: {by: ann, key: price, value: 20}
  - until: converged
  - cache: {do: deliver, message: fill}
  - pause: 100ms
  - say: Now we add leases. On a miss, Ben gets a lease, which permits one fill. Ann's next delete cancels that lease, so his fill is refused.
    claim: {all: [{cache: price, instance: web1, holds: null}, {replica: db1, key: price, holds: 20}]}
  - set: {cache: {load_from: db2}}
  - write: {by: ann, key: price, value: 25}
  - pause: 200ms
  - read: {by: ben, key: price}
  - predict: Ben now loads from the standby db2. After Ann's delete, he gets a new lease and loads the old 20. What will the cache hold after his fill?
    choices: {a: nothing, b: 20}
    note: Most choose a, because the lease helped a moment ago. Ask which delete would cancel this lease.
  - pause: 200ms
  - judge: {a: {cache: price, instance: web1, holds: null}, b: {cache: price, instance: web1, holds: 20}}
    answer: b
  - say: It holds the stale 20 that Ben loaded from db2 (4). He got his lease (3) after the delete (2), so it was still valid for his fill (5).
    claim: {all: [{cache: price, instance: web1, holds: 20}, {replica: db2, key: price, holds: 20}, {replica: db1, key: price, holds: 25}, {read: last, stale: true}]}
  - until: converged
  - set: {cache: {ttl: 10s}}
  - write: {by: ann, key: price, value: 30}
  - pause: 200ms
  - read: {by: ben, key: price}
  - pause: 200ms
  - say: A time to live (TTL) of 10 s now limits how long the cache serves an entry, whether that entry is current or stale.
    claim: {all: [{cache: price, instance: web1, holds: 25}, {replica: db2, key: price, holds: 25}, {replica: db1, key: price, holds: 30}, {read: last, stale: true}]}
  - pause: 11s
    claim: {all: [{cache: price, instance: web1, holds: null}, {replica: db2, key: price, holds: 30}]}
  - read: {by: ben, key: price, cache: web2}
  - pause: 200ms
  - write: {by: ann, key: price, value: 35}
  - until: converged
  - predict: The shop now runs in two processes, each with its own cache. Ben has read 30 at web2, and Ann has written 35 at web1. What will he read next?
    choices: {a: 30, b: 35}
    note: Most choose b, because the standby has caught up. Ask which cache Ann's delete has reached.
  - read: {by: ben, key: price, cache: web2}
    answer: a
  - say: He reads the old 30, because Ann's delete reached only web1. To tell web2 as well, each writer must broadcast its delete.
    claim: {all: [{read: last, stale: true}, {cache: price, instance: web2, holds: 30}, {replica: db1, key: price, holds: 35}]}

expect: [converged]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The slow fill. A reader that misses the cache loads the value and then stores it, and these are two steps. If a writer
# commits and deletes the key between them, the reader stores the old value after the delete. Nothing removes it again.
# `laggard why cache-old-price` names the fixes for it.

title: "Cache: the price that stays old for ever"
about: A cache sits in front of PostgreSQL. The writer deletes the entry after its commit, but the cache still serves the old price.
retells:
  - source: Nishtala et al., Scaling Memcache at Facebook, 2013
    example: stale sets and leases
seed: 1
system: postgres

cluster:
  replicas: [db]

cache:
  on_write: delete
  latency: 200ms

clients:
  - {name: ann}
  - {name: ben}

data: {price: 10}

script:
  - say: The price is 10. Readers check the cache first. A writer commits to the database and then deletes the key from the cache.
    claim: {replica: db, key: price, holds: 10}
  - cache: {do: hold, message: fill}
  - read: {by: ben, key: price}
  - say: Ben misses the cache and loads 10 from the database. His message to fill the cache is slow.
    claim: {read: last, returns: 10}
  - pause: 500ms
  - write: {by: ann, key: price, value: 12}
  - pause: 1s
  - say: Ann commits 12 and deletes the key from the cache. There is nothing to delete, because Ben's fill has not arrived yet.
    claim: {all: [{write: last, outcome: ok}, {replica: db, key: price, holds: 12}]}
  - cache: {do: deliver, message: fill}
  - predict: Ben's fill will arrive next. What will Ann read a second later?
    choices: {a: 10, b: 12}
  - pause: 1s
  - read: {by: ann, key: price}
    answer: a
  - say: The cache serves 10. The fill arrived after the delete, so the old price stays until the next write.
    claim: {all: [{read: last, returns: 10}, {replica: db, key: price, holds: 12}]}
  - pause: 5s
  - read: {by: ben, key: price}
    show: full_messages

expect:
  - {read: last, returns: 10}
  - stale_reads: 2

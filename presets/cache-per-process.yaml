# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Two web servers, each with a cache in its own memory. A write clears only the cache of the server that handles it.
# A broadcast tells the other server, but Redis Pub/Sub delivers each message at most once.

title: A cache in each process
about: The new price shows on one server, and the old one on the other. A broadcast helps, unless it is lost.

cluster: {replicas: [db]}
cache: {instances: [web1, web2], ttl: 60s}

clients:
  - {name: ann, cache: web1}
  - {name: ben, cache: web2}

data: {price: 10}

script:
  - read: {by: ann, key: price}
  - read: {by: ben, key: price}
  - pause: 100ms
  - say: Ann uses the server web1, and Ben uses web2. Each server has cached the price in its own memory.
    claim: {all: [{cache: price, instance: web1, holds: 10}, {cache: price, instance: web2, holds: 10}]}
  - write: {by: ann, key: price, value: 12}
  - read: {by: ann, key: price}
    claim: {read: last, returns: 12}
  - pause: 100ms
  - say: Ann has raised the price to 12, and web1 has deleted its old entry. So she reads 12.
  - predict: A load balancer sends Ann's next read to web2. What does she get?
    choices: {a: 10, b: 12}
  - read: {by: ann, key: price, cache: web2}
    answer: a
    claim: {read: last, stale: true}
  - say: Nobody has told web2, so it still serves the old price.
    claim: {cache: price, instance: web2, holds: 10}
  - set: {cache: {broadcast: 50ms}}
  - write: {by: ann, key: price, value: 14}
  - pause: 100ms
  - read: {by: ben, key: price}
    claim: {read: last, returns: 14}
  - pause: 100ms
  - say: Now each write broadcasts its delete. Ann has written 14, and Ben reads it at web2.
  - cache: {do: drop, message: broadcast, at: web2}
  - write: {by: ann, key: price, value: 16}
  - pause: 1s
  - read: {by: ben, key: price}
    claim: {read: last, returns: 14}
  - say: This time web2 has missed the broadcast, and nobody sends it again. The old price stays until the next write or the end of its TTL.
    claim: {stale_reads: 2}

expect:
  - stale_reads: 2
  - violated: monotonic_reads

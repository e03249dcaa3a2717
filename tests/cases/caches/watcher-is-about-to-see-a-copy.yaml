# The key moves from b to a, and the watcher deletes the entry when a stores its copy.
title: An entry is not outdated while its key moves to the replica that the watcher follows
cluster: {replicas: [a, b], replication: {leaderless: {n: 1, timeout: 1s, anti_entropy: off}}}
network: {latency: 2ms}
cache: {watch: a}
clients: [{name: ann, at: a}]
data: {x: 1}
script:
  - read: {by: ann, key: x}
  - cache: {do: drop, message: invalidation}
  - {write: {by: ann, key: x, value: 2}, after: 100ms}
  - {pause: 2s, claim: {outdated_cache_entries: 1}}
  - {remove_replica: b, claim: {outdated_cache_entries: 0}}
  - pause: 5s
expect: [{outdated_cache_entries: 0}]

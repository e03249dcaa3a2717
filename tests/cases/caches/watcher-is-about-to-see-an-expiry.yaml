# The key expires while no primary runs. The new primary deletes it in its next periodic run.
title: An entry is not outdated while the watcher is about to see its key expire
cluster: {replicas: [a, b, c], replication: {primary: {}}}
network: {latency: 2ms}
cache: {watch: b}
clients: [{name: ann}]
script:
  - write: {by: ann, at: a, key: x, value: 1, ttl: 1s}
  - {read: {by: ann, at: a, key: x}, after: 100ms}
  - {crash: a, after: 100ms}
  - {pause: 2s, claim: {outdated_cache_entries: 1}}
  - {promote: b, claim: {outdated_cache_entries: 0}}
  - pause: 2s
expect: [{outdated_cache_entries: 0}]

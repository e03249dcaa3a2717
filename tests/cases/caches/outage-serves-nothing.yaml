# says: The cache is down, so reads go to the store.
title: A cache that is down serves no entry
system: valkey
cluster: {replicas: 5}
cache: {}
data: {x: old}
script:
  - read: {key: x}
  - pause: 1s
  - cache: {do: stop}
  - write: {key: x, value: new}
  - pause: 2s
  - read: {key: x}
  - pause: 2s
expect: [{read: last, returns: new}]

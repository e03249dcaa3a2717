# why: last-read
# says: expired in the store
title: The explanation of a hit says that its key has expired in the store
system: redis
cache: {}
script:
  - write: {key: x, value: 2, ttl: 1s}
  - read: {key: x}
  - {read: {key: x}, after: 2s}
expect: [{read: last, returns: 2}]

title: The watcher deletes the entry of a key that has expired in the store
system: redis
cache: {watch: b}
script:
  - write: {key: x, value: 2, ttl: 1s}
  - {read: {key: x}, after: 300ms}
  - pause: 100ms
    claim: {cache: x, holds: 2}
  - {read: {key: x}, after: 5s}
expect: [{read: last, returns: null}]

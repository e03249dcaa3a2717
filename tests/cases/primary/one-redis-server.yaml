title: One Redis server
system: redis
cluster: {replicas: 1}
script:
  - write: {key: x, value: 1}
  - read: {key: x}
expect: [{read: last, returns: 1}]

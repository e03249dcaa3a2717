title: A reader sees the second write at one replica, and misses the first at another
system: mariadb
cluster:
  replicas: [a, b, c]
  replication: {mariadb: {apply_at: {c: 3s}}}
clients: [{name: ann, at: a}, {name: ben, route: round_robin}]
script:
  - write: {by: ann, key: x, value: first}
  - write: {by: ann, key: y, value: second}
  - {read: {by: ben, key: y}, after: 500ms}
  - read: {by: ben, key: x}

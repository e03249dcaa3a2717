# says: The delete came before the commit
# never says: but cached it afterwards
title: A value that was loaded before the commit is cached after it
system: postgres
cluster: {replicas: [db1]}
cache: {on_write: delete_first, pause: 200ms, ttl: 5m}
clients: [{name: admin}, {name: agent}]
data: {ssl: old}
script:
  - read: {by: agent, key: ssl}
  - pause: 1s
  - write: {by: admin, key: ssl, value: new}
  - pause: 50ms
  - read: {by: agent, key: ssl}
  - pause: 500ms
  - pause: 10s
  - read: {by: agent, key: ssl}
expect: [{read: last, returns: old}]

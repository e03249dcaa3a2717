# why:
# says: One read is still stale
title: A fix for the stalest read says that another one remains
system: mysql
cluster: {replicas: [db]}
cache: {on_write: nothing, ttl: 2min}
clients: [ann, ben]
data: {role: admin}
script:
  - read: {by: ben, key: role}
  - {write: {by: ann, key: role, value: guest}, after: 1s}
  - {read: {by: ben, key: role}, after: 1s}
  - {read: {by: ben, key: role}, after: 1min}
expect: [{stale_reads: 2}]

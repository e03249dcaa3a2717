# No result depends on timing and the timeouts are long, so this also passes on a busy machine.
title: A stale read, a rewind and a stranded server
system: postgres
cluster:
  replicas: [db1, db2, db3]
  replication: {postgres: {timeout: 120s}}
network: {latency: 1ms}
clients: [{name: alice, at: db1}, {name: bob, at: db3}]
data: {k: old}
script:
  - admin: {at: db3, do: pause_apply}
  - write: {by: alice, key: k, value: new}
  - until: {replica: db2, key: k, holds: new}
  - read: {by: bob, key: k}
  - write: {by: bob, key: k, value: refused}
  - admin: {at: db3, do: resume_apply}
  - until: converged
  - promote: db2
  - until: {primary: db2}
  - write: {by: alice, key: k, value: lost}
  - until: {replica: db3, key: k, holds: lost}
  - admin: {at: db3, do: rewind, primary: db2}
  - until: {replica: db3, key: k, holds: new}
  - write: {by: alice, key: j, value: stranded}
  - until: {replica: db1, key: j, holds: stranded}
  - admin: {at: db1, do: follow, primary: db2}
  - pause: 3s

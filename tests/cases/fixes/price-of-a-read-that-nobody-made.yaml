# Nobody reads at db3, so no fix is judged by a read there.
# why:
# never says: would get
title: The price of a fix does not claim an error that its run lacks
system: mysql
cluster:
  replicas: [db1, db2, db3]
  replication: {mysql: {semi_sync: after_sync}}
network: {latency: 1ms}
clients: [{name: app, at: db1}]
data: {order: none}
script:
  - admin: {at: db2, do: pause_apply}
  - admin: {at: db3, do: pause_apply}
  - write: {by: app, key: order, value: paid}
  - pause: 2s
  - crash: db1
  - pause: 5s
  - promote: db2
  - pause: 1s
  - admin: {at: db3, do: follow, primary: db2}
  - admin: {at: db3, do: pause_apply}
  - pause: 90s
  - read: {by: app, at: db2, key: order}
expect: [{lost_writes: 0}]

# why: db2
# says: Why does db2 lack your write of x = "new"?
# says: It stopped applying: the primary changes a row that it lacks (error 1032).
# never says: IN CONFLICT: it holds a
title: A replica that an error has stopped is explained by that error
system: mysql
cluster: {replicas: [db1, db2]}
network: {latency: 1ms}
data: {x: old}
script:
  - delete: {at: db2, key: x}
  - {write: {at: db1, key: x, value: new}, after: 1s}
  - pause: 5s
expect: [{lost_writes: 0}]

# why: db2
# why: db3
# why: db4
# says: Replica db2 is set to follow db1, but is not replicating. Its database is down.
# says: Replica db3 is set to follow db1, but is not replicating. It is waiting for a copy of all data.
# says: It holds x = "new". Replica db4 replicates from db1.
# never says: is fresh
title: The answer about a standby says whether it replicates
system: postgres
cluster: {replicas: [db1, db2, db3, db4]}
network: {latency: 1ms}
data: {x: old}
script:
  - write: {key: x, value: new}
  - {admin: {at: db2, do: stop_database}, after: 1s}
  - isolate: db3
  - admin: {at: db3, do: copy, primary: db1}
  - pause: 10s
expect: [{lost_writes: 0}]

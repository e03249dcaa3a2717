# says: To recover, promote db2, tell db3 to follow db2
# says: ms. That leaves second = "done" stranded.
# why: db2
# says: That discards first = "done", although a client got OK.
title: A write that only a crashed server has does not rule out the recovery of another
system: mysql
cluster: {replicas: [db1, db2, db3]}
network: {latency: 1ms}
data: {first: open, second: open}
script:
  - {admin: {at: db3, do: pause_receive}, after: 10s}
  - {write: {key: first, value: done}, after: 1s}
  - {admin: {at: db2, do: pause_receive}, after: 1s}
  - {write: {key: second, value: done}, after: 1s}
  - {crash: db1, after: 100ms}
  - {promote: db3, after: 5s}
  - {admin: {at: db2, do: follow, primary: db3}, after: 1s}
  - {read: {at: db3, key: first}, after: 5s}
expect: [{stale_reads: 1}]

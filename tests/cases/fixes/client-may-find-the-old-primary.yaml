# why:
# says: Needs luck: it still happens if the client finds db1
title: Reads from the primary need luck while there are two
system: postgres
cluster: {replicas: [db1, db2, db3]}
network: {latency: 1ms}
clients: [{name: ann, at: db2}, {name: ben, at: db3}]
data: {stock: 5}
script:
  - promote: db2
  - until: {primary: db2}
  - write: {by: ann, key: stock, value: 4}
  - {read: {by: ben, key: stock}, after: 2s}
expect: [{stale_reads: 1}]

# The standby is down, and yet no commit waits, because Patroni has dropped it from its list.
# all changes: 1
# never says: Cost: Commits hang when that standby fails
# says: Cost: Commits hang if no standby is available
title: A cost is printed only if the rerun agrees with it
system: postgres
cluster:
  replicas: [db1, db2]
  replication: {postgres: {failover: patroni, patroni: {use_pg_rewind: true, etcd: everywhere}}}
network: {latency: 1ms}
clients: [ann]
data: {invoice: open}
script:
  - {crash: db1, after: 2s}
  - until: {primary: db2}
  - {write: {at: db2, key: invoice, value: paid}, after: 4s}
  - {crash: db2, after: 20s}
  - {restart: db1, after: 5s}
  - until: {primary: db1}
  - {read: {at: db1, key: invoice}, after: 3s}
  - {restart: db2, after: 10s}
  - pause: 1min
expect: [{lost_writes: 1}]

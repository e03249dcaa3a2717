# Strict mode leaves quorum mode on, so db3 still confirms the commit of the old primary.
# says: (synchronous_mode: true; was quorum)
# never says: synchronous_mode_strict: true
title: Only leaving quorum mode saves a write that the old primary acknowledged
system: postgres
cluster:
  replicas: [db1, db2, db3]
  replication:
    postgres: {failover: patroni, patroni: {synchronous_mode: quorum, use_pg_rewind: true}}
network: {latency: 1ms}
clients: [{name: app, at: db1}]
data: {stock: 5}
script:
  - admin: {at: db1, do: kill_patroni}
  - {admin: {at: db3, do: cut_etcd}, after: 15s}
  - {write: {at: db1, key: stock, value: 4}, after: 25s}
  - {admin: {at: db1, do: start_patroni}, after: 5s}
  - admin: {at: db3, do: heal_etcd}
  - pause: 2min
expect: [{lost_writes: 1}]

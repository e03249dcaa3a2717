# The write is acknowledged only because db3 has not learnt of the promotion.
# one seed: with other seeds, Patroni needs more or less time
# says: An operator cut db3 off from etcd. Had that not happened, Ann's write would not have been acknowledged.
# says: An operator killed Patroni on db1. Had that not happened, Ann's write would not have been lost.
# says: after a reply from db3
# says: Without any one of these steps, this would not have happened.
title: Both faults that make quorum mode lose a write are marked
system: postgres
seed: 1
cluster:
  replicas: [db1, db2, db3]
  replication:
    postgres:
      failover: patroni
      patroni: {use_pg_rewind: true, synchronous_mode: quorum, etcd: everywhere}
network: {latency: 1ms}
clients: [ann]
data: {x: old}
script:
  - admin: {at: db3, do: cut_etcd}
  - admin: {at: db1, do: kill_patroni}
  - {write: {at: db1, key: x, value: new}, after: 45s}
  - {admin: {at: db3, do: heal_etcd}, after: 2s}
  - admin: {at: db1, do: start_patroni}
  - pause: 90s
expect: [{lost_writes: 1}]

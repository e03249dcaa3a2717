# says: `rejoin` is ignored
# says: --set mysql.rpl_semi_sync_source_timeout=1d
title: A preset with MariaDB's names gets MySQL's fixes
system: mysql
cluster:
  replicas: [a, b]
  replication: {mariadb: {semi_sync: after_sync, rpl_semi_sync_master_timeout: 1s, rejoin: current_pos}}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: old, y: old}
script:
  - isolate: a
  - write: {by: ann, key: x, value: new}
  - pause: 3s
  - destroy: a
  - promote: b
  - pause: 1s
expect:
  - lost_writes: 1

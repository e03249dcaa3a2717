title: MySQL confirms a waiting commit when it is stopped
system: mysql
cluster:
  replicas: [a, b]
  replication: {mariadb: {semi_sync: after_sync, rpl_semi_sync_master_timeout: 1h, timeout: 60s}}
network: {latency: 1ms}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - admin: {at: b, do: pause_receive}
  - {write: {key: x, value: new}, after: 1s}
  - {admin: {at: a, do: stop_database}, after: 1s}
  - pause: 70s
expect:
  - {write: last, outcome: ok}
  - {replica: b, key: x, holds: old}

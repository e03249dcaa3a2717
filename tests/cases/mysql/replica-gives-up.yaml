# says: b gave up connecting to its primary (error 2003)
# says: tell replica b to connect again
# says: --set mysql.source_retry_count=0
# never says: Master
title: A MySQL replica does not return after a long outage
system: mysql
cluster: {replicas: [a, b]}
network: {latency: 1ms}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - admin: {at: a, do: kill_database}
  - pause: 12m
  - admin: {at: a, do: start_database}
  - {write: {key: x, value: new}, after: 30s}
  - pause: 5m
  - read: {at: b, key: x}
expect:
  - {replica: a, key: x, holds: new}
  - {replica: b, key: x, holds: old}

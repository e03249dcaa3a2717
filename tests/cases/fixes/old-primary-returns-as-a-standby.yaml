# An old primary that is down at the failover must not return in its old role.
# says: 1. Making pg1 a standby before it returns
title: The old primary's machine comes back
system: postgres
cluster: {replicas: [pg1, pg2]}
network: {latency: 1ms}
clients: [{name: app, at: pg1}]
data: {order: none}
script:
  - {stop: pg1, after: 1s}
  - {promote: pg2, after: 30s}
  - {restart: pg1, after: 1min}
  - {write: {key: order, value: paid}, after: 5s}
  - {admin: {at: pg1, do: rewind, primary: pg2}, after: 10min}
expect: [{lost_writes: 1}]

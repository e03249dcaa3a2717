# why:
# says: That discards other = "local", although a client got OK.
title: A recovery counts the acknowledged write that it discards
system: postgres
network: {latency: 1ms}
cluster: {replication: {postgres: {failover: patroni}}}
clients: [{name: app, route: round_robin}]
data: {row: old, other: old}
script:
  - {isolate: a, after: 20s}
  - write: {key: other, value: local, at: a}
  - {heal: all, after: 90s}
  - {write: {key: row, value: new}, after: 60s}
  - {read: {key: row, at: a}, after: 60s}
expect: [{lost_writes: 0}]

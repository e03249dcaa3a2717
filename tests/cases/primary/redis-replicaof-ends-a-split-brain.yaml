# says: after replica b had become the primary
title: REPLICAOF ends a split brain, and drops the writes of the old primary
system: redis
cluster: {replication: {primary: {failover: off}}}
network: {latency: 1ms}
data: {x: old}
script:
  - {promote: b, after: 1s}
  - {write: {at: b, key: x, value: new}, after: 1s}
  - {write: {at: a, key: y, value: doomed}, after: 1s}
  - {pause: 30s, claim: {all: [{primary: a}, {primary: b}, {replica: c, key: y, holds: doomed}]}}
  - admin: {at: a, do: follow, primary: b}
  - pause: 30s
expect: [converged, {not: {primary: a}}, {replica: c, key: x, holds: new}, {lost_writes: 1}]

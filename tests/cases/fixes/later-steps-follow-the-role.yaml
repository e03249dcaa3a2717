# With another successor, the orders and the clients of the script address that one.
# says: promote_instead_of.c=b
title: The steps after a failover follow the role of the primary
system: postgres
cluster: {replicas: [a, b, c, d]}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: old, y: old}
script:
  - {partition: [[a, b], [c, d]], after: 1s}
  - write: {by: ann, key: x, value: new}
  - {crash: a, after: 1s}
  - heal: all
  - {promote: c, after: 5s}
  - until: {primary: c}
  - admin: {at: b, do: rewind, primary: c}
  - admin: {at: d, do: follow, primary: c}
  - {write: {by: ben, key: y, value: new}, after: 5s}
  - {read: {by: ben, key: x}, after: 5s}
expect: [{read: last, returns: old}]

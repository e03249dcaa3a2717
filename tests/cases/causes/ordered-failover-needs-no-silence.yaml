# says: Then an operator made replica b the primary without it.
# never says: of silence
title: The limit on silence is not blamed for a failover that an operator has ordered
system: redis
cluster: {replicas: [a, b, c]}
network: {latency: 400ms}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - write: {key: x, value: new}
  - {promote: {replica: b, by: sentinel}, after: 50ms}
  - pause: 40s
expect: [{lost_writes: 1}]

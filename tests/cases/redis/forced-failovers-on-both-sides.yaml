title: Forced failovers on both sides of a partition share a term, and leave no primary
system: redis
cluster: {replicas: [r1, r2, r3, r4], replication: {primary: {failover: {after: 3s, quorum: 3}}}}
network: {latency: 1ms}
data: {k: start}
script:
  - partition: [[r1, r2], [r3, r4]]
  - pause: 7s
  - promote: {replica: r2, by: sentinel}
  - promote: {replica: r3, by: sentinel}
  - pause: 15s
    claim: {all: [{primary: r2}, {primary: r3}]}
  - heal: all
  - pause: 5min
expect: [{not: {any: [{primary: r1}, {primary: r2}, {primary: r3}, {primary: r4}]}}]

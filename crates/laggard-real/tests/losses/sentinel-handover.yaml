title: A planned failover under Sentinel, with replicas that lag
system: valkey
seed: 1
cluster: {replicas: [r1, r2, r3], replication: {primary: {priorities: {r2: 10}}}}
network: {latency: 400ms}
clients: [{name: ann, at: r1}]
data: {x: old, y: none}
script:
  - write: {by: ann, key: x, value: new}
  - pause: 50ms
  - promote: {replica: r2, by: sentinel}
  # Sentinels that have not accepted a handover would begin another failover within this time.
  - pause: 80s
  - write: {by: ann, at: r2, key: y, value: later}
  - read: {by: ann, at: r2, key: x}

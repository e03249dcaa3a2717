title: Monitors promote the replica with the best priority, although another has more of the log
cluster: {replication: {primary: {priorities: {b: 50}, failover: {after: 5s, quorum: 2}}}}
network: {latency: 20ms}
script:
  - {partition: {from: a, to: b}, after: 3s}
  - write: {key: x, value: 2}
  - {pause: 1500ms, claim: {all: [{replica: b, key: x, holds: ~}, {replica: c, key: x, holds: 2}]}}
  - freeze: a
  - {until: {any: [{primary: b}, {primary: c}]}, claim: {primary: b}}

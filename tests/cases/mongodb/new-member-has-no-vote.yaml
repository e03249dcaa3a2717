title: A replica set of one gets a second member
system: mongodb
cluster: {replicas: 1, replication: {primary: {sync_duration: 10min}}}
network: {latency: 1ms}
data: {doc: old}
script:
  - add_replica: b
  - {write: {key: doc, value: new}, after: 5s}
  - pause: 2min
expect: [{write: last, outcome: ok}, {primary: a}]

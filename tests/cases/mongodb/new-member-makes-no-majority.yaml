title: A primary that reaches only a member without a copy steps down, and is not elected again
system: mongodb
cluster: {replication: {primary: {sync_duration: 10min}}}
network: {latency: 1ms}
data: {doc: old}
script:
  - add_replica: d
  - {crash: b, after: 1s}
  - crash: c
  - pause: 40s
expect: [{not: {primary: a}}]

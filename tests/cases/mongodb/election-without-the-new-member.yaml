title: Two of three voters elect a primary while a fourth member has no copy
system: mongodb
cluster: {replication: {primary: {sync_duration: 10min}}}
network: {latency: 1ms}
data: {doc: old}
script:
  - add_replica: d
  - {crash: d, after: 1s}
  - crash: a
  - pause: 1min
expect: [{any: [{primary: b}, {primary: c}]}]

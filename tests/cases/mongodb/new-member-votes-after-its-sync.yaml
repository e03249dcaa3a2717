title: A new member counts towards the majority once it has its copy
system: mongodb
cluster: {replicas: 1, replication: {primary: {sync_duration: 10s}}}
network: {latency: 1ms}
data: {doc: old}
script:
  - add_replica: b
  - crash: b
  - {pause: 30s, claim: {primary: a}}
  - restart: b
  - {crash: b, after: 1min}
  - pause: 30s
expect: [{not: {primary: a}}]

title: A restarted MySQL replica applies what it has received
system: mysql
cluster:
  replicas: [a, b]
  replication: {mariadb: {semi_sync: after_sync}}
network: {latency: 1ms}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - admin: {at: b, do: pause_apply}
  - write: {key: x, value: new}
  - {crash: a, after: 1s}
  - admin: {at: b, do: kill_database}
  - {admin: {at: b, do: start_database}, after: 1s}
  - pause: 30s
expect:
  - {replica: b, key: x, holds: new}

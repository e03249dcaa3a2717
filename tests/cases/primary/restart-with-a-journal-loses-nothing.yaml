title: A primary with a journal restarts with all its writes
cluster: {replicas: 2, replication: {primary: {durability: journal}}}
network: {latency: 20ms}
script:
  - write: {key: x, value: 2}
  - {crash: a, after: 500ms}
  - restart: a
  - pause: 5s
expect: [converged, {replica: a, key: x, holds: 2}]

title: As on a Ketama ring, keys move only to the new server
cluster:
  replicas: [a, b]
  replication:
    leaderless: {n: 1}
network: {latency: 10ms}
clients: [{name: ann, at: a}]
data: {tea: old, jam: old, fig: old}
script:
  - pause: 1s
    claim:
      all:
        - {replica: b, key: tea, holds: old}
        - {replica: a, key: jam, holds: old}
        - {replica: a, key: fig, holds: old}
  - add_replica: c
  - until: settled
  - write: {key: tea, value: new}
  - write: {key: jam, value: new}
  - write: {key: fig, value: new}
expect:
  - {replica: b, key: tea, holds: new}
  - {replica: a, key: jam, holds: new}
  - {replica: c, key: fig, holds: new}

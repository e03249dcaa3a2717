title: A client that reads back takes its own write for a success
system: redis
cluster: {replicas: 1}
clients: [{name: worker, timeout: 1s, on_timeout: retry_and_read_back}]
script:
  - drop_answer: worker
  - write: {key: claim, value: mine, if_absent: true}
  - pause: 2s
expect: [{replica: a, key: claim, holds: mine}, {available: 100%}]

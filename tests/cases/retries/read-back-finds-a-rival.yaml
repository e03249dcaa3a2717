title: A client that reads back does not take the write of another for its own
system: redis
cluster: {replicas: 1}
clients: [{name: worker, timeout: 1s, on_timeout: retry_and_read_back}, {name: rival}]
script:
  - drop_request: worker
  - write: {by: worker, key: claim, value: mine, if_absent: true}
  - write: {by: rival, key: claim, value: theirs, if_absent: true}
  - pause: 2s
expect: [{replica: a, key: claim, holds: theirs}, {available: 50%}]

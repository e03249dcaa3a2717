title: After a lost request, a retried increment counts once
system: redis
cluster: {replicas: 1}
clients: [{name: worker, timeout: 1s, on_timeout: retry}]
data: {likes: {counter: 10}}
script:
  - drop_request: worker
  - increment: {key: likes}
  - until: {write: last, outcome: ok}
expect: [{replica: a, key: likes, holds: 11}, {counted_twice: 0}]

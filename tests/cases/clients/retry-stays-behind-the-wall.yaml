title: A setting that sends all writes to one replica moves no client for its retries either
cluster: {replicas: [a, b], send_writes_to: a}
clients: [{name: ben, at: b, timeout: 1s, on_timeout: retry}]
data: {x: old}
script:
  - isolate: b
  - write: {key: x, value: new}
  - pause: 10s
expect: [{timed_out: 1}, {replica: a, key: x, holds: old}, {replica: b, key: x, holds: old}]

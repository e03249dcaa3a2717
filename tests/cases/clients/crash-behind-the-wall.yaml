title: A client does not learn of a crash on the other side
clients: [{name: ann, at: a, level: all, timeout: 2s}]
network: {latency: 500ms}
data: {x: old}
script:
  - write: {key: x, value: new}
  - isolate: ann
  - crash: a
  - pause: 3s
expect: [{timed_out: 1}]

title: As in RxDB, the first write wins, and a write without an answer conflicts with the next
cluster:
  replicas: [a, b]
  replication:
    primary: {acks: 1}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
  - read: {by: ann, key: x}
  - read: {by: ben, key: x}
  - write: {by: ann, key: x, value: first, if_version: last}
  - write: {by: ben, key: x, value: second, if_version: last}
  - {pause: 1s, claim: {refused: 1}}
  - {read: {by: ann, key: x}, claim: {read: last, returns: first}}
  - isolate: b
  - write: {by: ann, key: x, value: unanswered, if_version: last}
  - {pause: 10s, claim: {timed_out: 1}}
  - heal: all
  - write: {by: ann, key: x, value: next, if_version: last}
expect: [{refused: 2}, {replica: a, key: x, holds: unanswered}]

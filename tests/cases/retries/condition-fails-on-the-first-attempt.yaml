title: A repeated conditional write fails on its own first attempt, unless it has a key
cluster: {replication: {primary: {acks: 1}}}
network: {latency: 600ms}
clients:
  - {name: ann, timeout: 1s, on_timeout: {retry_after: 1s, times: 2}}
  - {name: ben, timeout: 1s, on_timeout: {retry_after: 1s, times: 2, idempotency_key: true}}
script:
  - write: {by: ann, key: window, value: ann, if_absent: true}
  - write: {by: ben, key: aisle, value: ben, if_absent: true}
  - pause: 5s
expect:
  - {write: last, by: ann, outcome: error}
  - {write: last, by: ben, outcome: ok}
  - timed_out: 0

# With slower writes, the order to drop an answer comes before the answer to the first write.
# says: Ann's write of "new" now gets a timeout
title: A fix under which another answer is lost shows that error
network: {latency: 100ms}
clients: [{name: ann, at: a, timeout: 1s}, {name: ben, at: b}]
data: {x: old, y: old}
script:
  - write: {by: ann, key: x, value: new}
  - drop_answer: ann
  - write: {by: ann, key: y, value: new}
  - read: {by: ben, key: x}
expect: [{stale_reads: 1}, {timed_out: 1}]

# The step puts Ann beside b. A fix that routes her read to the primary leaves her there.
# says: read now gets a timeout
# never says: would have to reach
title: A client that a step has moved stays behind the partition
system: redis
cluster: {replicas: [a, b]}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - isolate: b
  - write: {key: x, value: new}
  - {read: {at: b, key: x}, after: 1s}
expect: [{stale_reads: 1}]

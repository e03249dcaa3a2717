# why:
# says: 1. Reads from the primary
title: The primary serves a client that is cut off from its standby
system: postgres
clients: [{name: ann, at: b}]
data: {x: old}
script:
  - partition: {between: [ann, b]}
  - read: {by: ann, key: x}
expect: [{timed_out: 1}]

# all changes: 1
# says: without an earlier write?
# says: although it did not have photo = "cat" (v1).
# says: c is STALE
# says: This history is still linearizable, because
title: Writes follow reads is broken because the write that was read is still in flight
network: {latency: 5ms, links: [{from: a, to: c, latency: 700ms}]}
clients: [{name: ann, at: a}, {name: ben, at: b}]
script:
  - write: {by: ann, key: photo, value: cat}
  - {read: {by: ben, key: photo}, after: 50ms}
  - write: {by: ben, key: comment, value: nice}
  - pause: 2s
expect: [{violated: writes_follow_reads}]

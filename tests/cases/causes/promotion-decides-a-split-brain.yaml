# Without the promotion, Ben's write is an errant one. It still waits for a replica when it reveals the split brain.
# says: there would have been no split brain
title: A promotion decides a split brain, although the second write has no answer yet
cluster: {replicas: [a, b, c], replication: {mariadb: {semi_sync: after_commit}}}
clients: [ann, ben]
data: {x: 0, "y": 0}
script:
  - promote: b
  - {write: {by: ann, at: a, key: x, value: 1}, after: 1s}
  - {write: {by: ben, at: b, key: "y", value: 2}, after: 1s}
expect: [{replica: b, key: "y", holds: 2}]

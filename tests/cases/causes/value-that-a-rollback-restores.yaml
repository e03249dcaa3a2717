# why: v1
# says: replaced it at a (0.00s). It came back to a (1.79s). you read it at a (11.00s). The write is now visible
title: The history of a value that a rollback restores is told in the order of time
cluster: {replication: {primary: {}}}
data: {seat: free}
script:
  - isolate: a
  - write: {key: seat, value: taken, at: a}
  - promote: b
  - {heal: all, after: 1s}
  - {read: {key: seat, at: a}, after: 10s}
expect: [{read: last, returns: free}]

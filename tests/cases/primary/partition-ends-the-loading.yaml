# The copy for b begins about 5s after its restart, and takes 10s.
title: A Redis replica answers reads again if a partition stops its full copy
system: redis
cluster: {replication: {primary: {sync_duration: 10s}}}
data: {price: 3}
script:
  - destroy: b
  - restart: b
  - {read: {key: price, at: b}, after: 8s, claim: {refused: 1}}
  - isolate: b
  - {read: {key: price, at: b}, after: 12s, claim: {all: [{refused: 1}, {read: last, returns: ~}]}}

# The copy for b begins about 5s after its restart, and takes 10s.
title: A Redis replica refuses reads while it loads a full copy
system: redis
cluster: {replication: {primary: {sync_duration: 10s}}}
data: {price: 3}
script:
  - destroy: b
  - restart: b
  - {read: {key: price, at: b}, after: 3s, claim: {read: last, returns: ~}}
  - {read: {key: price, at: b}, after: 5s, claim: {refused: 1}}
  - {read: {key: price, at: b}, after: 10s, claim: {read: last, returns: 3}}
# says: LOADING

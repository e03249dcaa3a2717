# why: v1
# says: The write is stored at replica a, where nobody can read it
# never says: The write is now visible
title: A write is not called visible at a server that is down
system: redis
cluster: {replication: {primary: {durability: journal}}}
script:
  - isolate: a
  - write: {key: lease, value: mine}
  - crash: a
  - pause: 50s
expect: [{replica: b, key: lease, holds: null}]

title: A single server is its own majority, so a majority read returns a write at once
cluster: {replicas: 1, replication: {primary: {read_concern: majority}}}
script:
  - write: {key: x, value: 1}
  - {read: {key: x}, claim: {read: last, returns: 1}}

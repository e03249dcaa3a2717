# says: Simplified: real replication may not
title: An empty CouchDB database gets its documents back
system: couchdb
cluster: {replicas: 3}
network: {latency: 5ms}
data: {color: old}
script:
  - destroy: b
  - {restart: b, after: 1s}
  - pause: 2min
expect: [{replica: b, key: color, holds: old}]

# why:
# says: --set chain.client_timeout=30s
title: The longer timeout for a slow chain is the client's
cluster: {replicas: 5, replication: {chain: {}}}
network: {latency: 600ms}
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - write: {by: ann, key: x, value: new}
expect: [{timed_out: 1}]

# never says: without a write that came before it
title: A deletion from a fast clock hides the insert that follows it
system: cassandra
cluster:
  replicas: [{name: n1, clock: {skew: +40ms}}, n2, n3]
  replication: {leaderless: {n: 3, write: quorum, read: quorum}}
network: {latency: 1ms}
clients: [app]
data: {token: first}
script:
  - delete: {key: token, at: n1}
  - write: {key: token, value: second, at: n2}
  - {read: {key: token, at: n3}, after: 1s}
expect: [{lost_writes: 1}]

# says: Simplified: after N is raised
title: A repair fills the new replicas after N is raised
system: cassandra
cluster: {replication: {leaderless: {n: 1}}}
network: {latency: 5ms}
data: {color: old}
script:
  - set: {n: 3}
  - repair: all
  - pause: 5s
expect: [converged]

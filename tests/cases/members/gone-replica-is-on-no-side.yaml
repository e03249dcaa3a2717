# never says: three groups
title: A replica that has left is on no side of a partition
system: cassandra
cluster:
  replicas: [oslo, lima, tokyo, cairo]
  replication: {leaderless: {n: 2}}
data: {color: blue}
script:
  - remove_replica: cairo
  - pause: 90s
  - partition: [[oslo], [lima, tokyo]]
  - pause: 1s
expect: [{lost_writes: 0}]

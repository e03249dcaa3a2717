# says: would have to reach hq across the partition.
# one seed: the workload must read at the branch
title: The reads of a workload reach the primary only because their client has no home
system: postgres
cluster: {replicas: [hq, branch]}
clients: [{name: web, route: round_robin}]
data: {price: 100}
workload: {rate: 4/s, stop: 2s}
script:
  - partition: [[hq], [branch]]
  - pause: 3s
expect: [{timed_out: 0}]

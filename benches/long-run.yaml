# The run that explanation.py asks about.
title: Half an hour of traffic
seed: 1
cluster:
  replicas: 25
  replication:
    leaderless: {n: 25, write: one, read: one, anti_entropy: {every: 5s}}
network: {latency: 100ms}
data: {x: 0}
workload: {rate: 50/s, reads: 90%}
script:
  - pause: 30min
  - say: Finished.

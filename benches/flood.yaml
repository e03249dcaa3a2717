# One slow message holds up its ordered link. Every waiting write is resent, and each copy can draw a
# still longer delay.
cluster:
  replicas: 4
  replication: {leaderless: {retransmit: 130ms}}
network: {latency: {pareto: {scale: 19ms, shape: 1.5}}, reorder: false}
keys: [x]
workload: {rate: 160/s, reads: 20%}

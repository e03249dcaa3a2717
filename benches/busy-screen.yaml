# The load for `benches/busy_screen.py`: hundreds of messages are in flight at any time.
title: A busy cluster
seed: 1
cluster:
  replicas: 5
  replication: {leaderless: {n: 5, write: quorum, read: quorum}}
network: {latency: {exponential: {mean: 400ms}}}
workload: {rate: 200/s, reads: 50%, keys: 3}

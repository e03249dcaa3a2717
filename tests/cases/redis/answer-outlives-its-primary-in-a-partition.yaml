# Replica r2 receives only the answer of r1's old process, which brings a write that r1 has lost.
# The cut drops the answers of the new process, which already counts r2 as its follower.
title: A primary closes a connection on which its replica acknowledges another data set
system: redis
cluster: {replicas: [r1, r2]}
network: {latency: 1ms, links: [{from: r1, to: r2, latency: 3s}]}
clients: [{name: alice, at: r1}]
data: {k: start}
script:
  - {crash: r2, after: 2s}
  - write: {by: alice, key: k, value: new}
  - {restart: r2, after: 5s}
  - {crash: r1, after: 10ms}
  - restart: r1
  - {partition: {from: r1, to: r2}, after: 2995ms}
  - {heal: all, after: 3100ms}
  - pause: 30s
expect: [{replica: r1, key: k, holds: start}, {replica: r2, key: k, holds: start}]

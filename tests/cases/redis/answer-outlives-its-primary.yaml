# Replica r2 repeats its request until it has an answer, so both processes of r1 answer it. The first
# answer brings a write that r1 has lost in its restart.
title: A replica connects again if its primary has restarted between two answers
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
  - pause: 30s
expect: [{replica: r1, key: k, holds: start}, {replica: r2, key: k, holds: start}]

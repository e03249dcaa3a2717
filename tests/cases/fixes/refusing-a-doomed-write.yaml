# says: write now gets a
# says: --set primary.acks=majority
title: Refusing a write that would be lost is a fix, and the error is its price
cluster: {replication: {primary: {}}}
network: {latency: 5ms}
script:
  - isolate: a
  - write: {key: order, value: paid}
  - {destroy: a, after: 10s}
  - promote: b
  - heal: all
  - restart: a
expect: [{lost_writes: 1}]

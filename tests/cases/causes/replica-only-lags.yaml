# why: b --at 100ms
# says: It lags, and has not received that write yet.
title: A replica that waits for a message only lags
cluster: {replicas: [a, b]}
network: {latency: 1s}
data: {x: old}
script:
  - write: {at: a, key: x, value: new}
expect: [converged]

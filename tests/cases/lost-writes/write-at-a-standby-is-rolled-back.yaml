# says: write lost at 2.00s, 1 of 2
title: Each write that only a standby has accepted is lost when the primary's write replaces it
system: mariadb
network: {latency: 5ms}
data: {x: 0}
script:
  - write: {at: c, key: x, value: 1}
  - {write: {at: c, key: x, value: 2}, after: 1s}
  - {write: {at: a, key: x, value: 3}, after: 1s}
expect: [converged, {lost_writes: 2}]

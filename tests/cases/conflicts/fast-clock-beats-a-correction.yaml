# The preset `hlc` has the same writes, and its hybrid clocks keep the correction.
title: With physical clocks, a fast clock beats a correction that was written after a read
cluster: {replicas: [{name: ams, clock: {skew: +5s}}, lon, nyc]}
clients: [{name: alice, at: ams}, {name: bob, at: nyc}]
data: {price: 9}
script:
  - write: {by: alice, key: price, value: 10}
  - until: converged
  - {read: {by: bob, key: price}, claim: {read: last, returns: 10}}
  - write: {by: bob, key: price, value: 12}
expect: [{lost_writes: 1}, {replica: nyc, key: price, holds: 10}]

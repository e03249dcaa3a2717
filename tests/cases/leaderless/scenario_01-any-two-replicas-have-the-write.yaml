# There is no read repair, so c keeps the old value through all six reads.
title: Any two of three replicas return a write that two have acknowledged
cluster: {replication: {leaderless: {n: 3, write: two, read: two}}}
data: {x: 1}
script:
  - isolate: c
  - write: {at: a, key: x, value: 2}
  - {read: {at: a, key: x}, claim: {read: last, returns: 2}}
  - {read: {at: b, key: x}, claim: {read: last, returns: 2}}
  - heal: all
  - isolate: b
  - {read: {at: a, key: x}, claim: {read: last, returns: 2}}
  - {read: {at: c, key: x}, claim: {read: last, returns: 2}}
  - heal: all
  - isolate: a
  - {read: {at: b, key: x}, claim: {read: last, returns: 2}}
  - {read: {at: c, key: x}, claim: {read: last, returns: 2}}
expect: [{stale_reads: 0}, {available: 100%}, {replica: c, key: x, holds: 1}]

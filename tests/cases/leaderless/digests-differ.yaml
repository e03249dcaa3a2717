# says: c got different digests of x
# never says: a got different digests
title: A read asks for the values of other replicas only if their digests differ
cluster: {replication: {leaderless: {read: quorum, asks: exactly}}}
data: {x: old}
script:
  - isolate: c
  - write: {at: c, key: x, value: new}
  - {heal: all, after: 500ms}
  # This read asks a and b, which agree. It takes one round trip.
  - read: {at: a, key: x}
    claim: {all: [{read: last, returns: old}, {read: last, took: {at_least: 160ms, at_most: 160ms}}]}
  # This read asks c and a, which differ. It takes a second round trip.
  - read: {at: c, key: x}
    claim: {all: [{read: last, returns: new}, {read: last, took: {at_least: 320ms, at_most: 320ms}}]}

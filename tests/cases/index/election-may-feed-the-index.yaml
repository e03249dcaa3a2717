# A lossy link may start an election at any time. Its winner needs no answer from the index.
title: A run is not settled while a later leader could feed the index
system: dynamodb
cluster: {replicas: [a, b, c]}
index: {}
data: {x: old}
script:
  - partition: {between: [a, gsi]}
  - partition: {from: gsi, to: b}
  - partition: {from: gsi, to: c}
  - write: {at: a, key: x, value: new}
  - {pause: 5s, claim: settled}
  - {set: {loss: 1%}, claim: {not: settled}}
  - heal: all

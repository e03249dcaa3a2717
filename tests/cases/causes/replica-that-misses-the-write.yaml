# why: v1
# says: why v1, at 1.00s Why does replica c lack
title: The explanation of a write names the replica that still misses it
script:
  - isolate: c
  - write: {key: x, value: 1}
  - pause: 1s
expect: [{replica: c, key: x, holds: null}]

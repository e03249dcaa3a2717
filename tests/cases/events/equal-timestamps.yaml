# says: c took jam (v2), dropped fig (v3): concurrent; equal timestamps, so the value decides
title: A replica says that the value decides between equal timestamps
data: {x: tea}
script:
  - write: {key: x, value: jam, at: a, stamp: 1s}
  - {write: {key: x, value: fig, at: c, stamp: 1s}, after: 10ms}
expect: [converged, {replica: c, key: x, holds: jam}]
# category: WriteDiscarded, c took jam

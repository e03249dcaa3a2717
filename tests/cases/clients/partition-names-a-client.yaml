# Hints do not protect a read at a, and Ann, who cannot reach a, is no witness to that.
# never says: Hinted handoff
title: A partition can put a client on another side than its home
clients: [{name: ann, at: a}]
data: {x: old}
script:
  - partition: [[a], [b, c, ann]]
  - write: {key: x, value: never}
  - {until: {timed_out: 1}, claim: {replica: a, key: x, holds: old}}
  - write: {at: b, key: x, value: new}
  - until: {write: last, outcome: ok}
expect: [{timed_out: 1}, {replica: c, key: x, holds: new}]

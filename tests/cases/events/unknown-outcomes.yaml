# says: write by ann at a failed: TIMEOUT, a got only 2 of 3 replies in time; it may have happened
# says: read by ann at b failed: TIMEOUT, b got only 2 of 3 replies in time [line
# says: write by ann at a failed: a went down before it answered; it may have happened
title: The line of a write without an answer says that it may have happened
clients: [{name: ann, level: all}]
script:
  - freeze: c
  - write: {key: x, value: jam, at: a}
  - read: {key: x, at: b}
  - write: {key: x, value: fig, at: a}
  - {crash: a, after: 10ms}
expect: [{refused: 0}, {write: last, outcome: error}]
# category: Failed, failed:

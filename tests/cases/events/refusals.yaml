# says: write by ann at a failed: UNAVAILABLE, a needs 3 live replicas but can reach 2; nothing was done
# says: write by ann at c failed: c is down; nothing was done
# says: read by ann at b failed: b lacks what this client has read or written (read your writes); nothing was done
title: The line of a refused operation says that nothing was done
clients: [{name: ann, guarantees: [read_your_writes]}]
script:
  - crash: c
  - write: {key: x, value: jam, at: a, level: all}
  - write: {key: x, value: fig, at: c}
  - write: {key: x, value: tea, at: a}
  - read: {key: x, at: b}
expect: [{refused: 3}]
# category: Failed, nothing was done

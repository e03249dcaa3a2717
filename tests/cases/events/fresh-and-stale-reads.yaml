# says: ann read nothing at c [line
# says: ann read nothing at c STALE: 1 version behind
# says: ann read nothing at c STALE: 2 versions behind
# says: ann read fig at c [line
title: The line of a stale read says how many versions it is behind
clients: [{name: ann}]
script:
  - read: {key: x, at: c}
  - write: {key: x, value: jam}
  - {read: {key: x, at: c}, after: 10ms}
  - write: {key: x, value: fig}
  - {read: {key: x, at: c}, after: 10ms}
  - {read: {key: x, at: c}, after: 100ms}
expect: [{stale_reads: 2}]
# category: StaleRead, STALE
# category: Read, ann read fig

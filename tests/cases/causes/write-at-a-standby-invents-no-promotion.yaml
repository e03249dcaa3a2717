# why: a
# why:
# never says: became the primary
# says: read_only=true
title: A primary that was never promoted is not said to have been
system: mysql
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: old}
script:
- {write: {by: ben, key: x, value: new}}
- {read: {by: ben, key: x}, after: 1s}
expect: [{lost_writes: 0}]

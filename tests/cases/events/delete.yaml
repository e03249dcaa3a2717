# says: ann deleted x (v2) at a
# says: b has x=(deleted) (v2)
# says: ann read (deleted) at c
title: A delete, its copies and a read of it are named as such
clients: [{name: ann}]
data: {x: tea}
script:
  - delete: {key: x}
  - {read: {key: x, at: c}, after: 200ms}
expect: [{read: last, returns: null}]
# category: Write, ann deleted x
# category: Stored, b has x
# category: Read, ann read (deleted)

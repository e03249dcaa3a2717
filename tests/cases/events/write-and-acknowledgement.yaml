# says: 0.00s ann wrote x=jam (v2) at a
# says: 0.08s b has x=jam (v2)
# says: 0.08s c has x=jam (v2)
# says: 0.16s a acknowledged jam (v2) to ann
# never says: a has x=jam
# says: ann wrote x=fig (v3) at a
# never says: acknowledged fig
title: A write has a line for each other replica, and one for an acknowledgement that comes later
clients: [{name: ann}]
data: {x: tea}
script:
  - write: {key: x, value: jam, level: quorum}
  - write: {key: x, value: fig, level: one}
expect: [{replica: c, key: x, holds: fig}]
# category: Write, ann wrote
# category: Stored, b has x=jam
# category: Acknowledged, a acknowledged jam

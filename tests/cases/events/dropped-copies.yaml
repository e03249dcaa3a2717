# says: a→b jam (v2): the link lost it
# says: a→c jam (v2): c is down
title: The line of a dropped copy names the link or the crash
network: {links: [{from: a, to: b, loss: 100%}]}
data: {x: tea}
script:
  - write: {key: x, value: jam}
  - crash: c
  - pause: 100ms
expect: [{replica: b, key: x, holds: tea}]
# category: MessageDropped, the link lost it
# category: MessageDropped, c is down

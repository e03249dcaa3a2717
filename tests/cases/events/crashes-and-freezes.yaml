# says: b crashed
# says: b is up again
# says: c froze
# says: c thawed: 2 messages had waited
title: Crashes and freezes have lines, and a thaw counts the messages that have waited
script:
  - crash: b
  - restart: b
  - freeze: c
  - write: {key: x, value: jam, at: a}
  - write: {key: y, value: fig, at: a}
  - {thaw: c, after: 100ms}
expect: [converged]
# category: Stands(Crashed), b crashed
# category: Stands(Up), b is up again
# category: Stands(Frozen), c froze
# category: Stands(Up), c thawed

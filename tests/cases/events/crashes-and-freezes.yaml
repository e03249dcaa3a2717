# says: b crashed
# says: b restarted
# says: c froze
# says: c thawed with 2 messages waiting
title: Crashes and freezes have lines, and a thaw counts the messages that have waited
script:
  - crash: b
  - restart: b
  - freeze: c
  - write: {key: x, value: jam, at: a}
  - write: {key: y, value: fig, at: a}
  - {thaw: c, after: 100ms}
expect: [converged]
# category: StatusChanged(Crashed), b crashed
# category: StatusChanged(Up), b restarted
# category: StatusChanged(Frozen), c froze
# category: StatusChanged(Up), c thawed

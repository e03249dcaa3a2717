# says: a kept fig (v2), dropped jam (v3): it came later, but the clock of replica a was 5 s behind
# says: b kept fig (v2), dropped jam (v3): it came later, but the clock of replica a was 5 s behind
# says: c kept fig (v2), dropped jam (v3): it came later, but the clock of replica a was 5 s behind
title: Each replica blames a slow clock if a write loses to the one that it followed
data: {x: tea}
script:
  - write: {key: x, value: fig, at: c}
  - {skew: {replica: a, by: -5s}, after: 200ms}
  - write: {key: x, value: jam, at: a}
  - pause: 100ms
expect: [{lost_writes: 1}]
# category: WriteDiscarded, kept fig

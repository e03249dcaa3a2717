title: An operation that nobody answers times out before the run ends
script:
  - freeze: a
  - write: {at: a, key: x, value: jam}
expect: [{timed_out: 1}, {elapsed: {at_least: 2s, at_most: 2s}}]

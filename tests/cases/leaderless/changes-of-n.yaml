title: A replica that a larger N adds starts empty, and one that a smaller N drops keeps its data
cluster: {replication: {leaderless: {n: 1}}}
script:
  # With N = 1, only b is a replica of x.
  - write: {at: b, key: x, value: jam}
  - pause: 500ms
  - set: {n: 3}
    claim: {all: [{replica: b, key: x, holds: jam}, {replica: a, key: x, holds: null}, diverged]}
  - write: {at: b, key: x, value: fig, level: all}
  - pause: 500ms
  - set: {n: 1}
  - write: {at: b, key: x, value: tea, level: all}
  - pause: 500ms
  - read: {at: a, key: x}
expect: [{read: last, returns: tea}, {replica: a, key: x, holds: fig}, converged]

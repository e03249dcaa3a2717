title: A majority read returns a write once its replica knows that a majority has it
cluster: {replication: {primary: {acks: majority, read_concern: majority}}}
data: {x: old}
script:
  - write: {key: x, value: new}
  - {read: {key: x}, claim: {read: last, returns: new}}
  - {read: {key: x, at: b}, claim: {all: [{read: last, returns: old}, {replica: b, key: x, holds: new}]}}
  - {read: {key: x, at: b}, after: 1100ms, claim: {read: last, returns: new}}
  - destroy: c
  - restart: c
  - {read: {key: x, at: c}, claim: {refused: 1}}
  - {read: {key: x, at: c}, after: 2s, claim: {read: last, returns: new}}

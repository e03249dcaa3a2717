title: A client's level majority applies to both its writes and its reads
cluster: {replication: {primary: {}}}
clients: [{name: ann, level: majority}]
data: {x: old}
script:
  - write: {key: x, value: new}
  - {read: {key: x}, claim: {read: last, returns: new}}
  - {read: {key: x, at: b}, claim: {all: [{read: last, returns: old}, {replica: b, key: x, holds: new}]}}
  - {read: {key: x, at: b}, after: 1100ms, claim: {read: last, returns: new}}

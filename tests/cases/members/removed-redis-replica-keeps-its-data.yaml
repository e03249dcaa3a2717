title: A removed Redis replica keeps its data, and accepts writes that reach nobody else
system: redis
network: {latency: 1ms}
data: {x: old}
script:
  - remove_replica: c
  - {read: {at: c, key: x}, claim: {read: last, returns: old}}
  - {write: {at: c, key: x, value: new}, claim: {write: last, outcome: ok}}
  - pause: 60s
  - {read: {at: c, key: x}, claim: {read: last, returns: new}}
expect:
  - {all: [{replica: a, key: x, holds: old}, {replica: b, key: x, holds: old}]}
  - {all: [{primary: a}, {not: {primary: c}}]}

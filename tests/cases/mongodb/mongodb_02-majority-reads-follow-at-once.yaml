title: Majority reads return a write within milliseconds, whatever its write concern
system: mongodb
cluster: {replication: {primary: {reads_from: any, read_concern: majority}}}
network: {latency: 2ms}
data: {order: open}
script:
  - pause: 4s
  - write: {key: order, value: paid, level: one}
  - pause: 10ms
  - {read: {key: order, at: a}, claim: {read: last, returns: paid}}
  - {read: {key: order, at: c}, claim: {read: last, returns: paid}}
  - write: {key: order, value: sent, level: majority}
  - pause: 10ms
  - {read: {key: order, at: a}, claim: {read: last, returns: sent}}
  - {read: {key: order, at: c}, claim: {read: last, returns: sent}}

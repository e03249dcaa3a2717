title: A local read returns a write that is later rolled back
system: mongodb
clients: [{name: app}, {name: agent}]
data: {count: 7}
script:
  - isolate: a
  - write: {by: app, key: count, value: 8, at: a}
  - {read: {by: agent, key: count, level: one}, claim: {read: last, returns: 8}}
  - until: {any: [{primary: b}, {primary: c}]}
  - heal: all
  - until: converged
  - {read: {by: agent, key: count, level: one}, claim: {read: last, returns: 7}}
expect: [{violated: monotonic_reads}]

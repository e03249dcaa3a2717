title: A promoted MongoDB member that has every write is elected at once
system: mongodb
network: {latency: 300ms}
script:
  - write: {key: order, value: paid}
  - {promote: b, after: 1s}
  - {until: {primary: b}, within: 2s}
expect: [{lost_writes: 0}, {not: {primary: a}}]

title: A promoted member that lacks a majority write is not elected
cluster: {replication: {primary: {acks: majority, election: members}}}
script:
  - isolate: b
  - write: {key: order, value: paid}
  - until: {write: last, outcome: ok}
  - heal: all
  - promote: b
  - pause: 25s
expect: [{primary: a}, {lost_writes: 0}, {replica: b, key: order, holds: paid}]

title: An isolated member refuses reads after the election timeout
cluster: {replication: {primary: {election: {timeout: 5s}, cut_off: refuse, priorities: {b: 0}}}}
data: {price: 3}
script:
  - {isolate: b, after: 6s}
  - {read: {key: price, at: b}, after: 2s, claim: {read: last, outcome: ok}}
  - {read: {key: price, at: b}, after: 3500ms, claim: {read: last, outcome: error}}
  - {read: {key: price, at: c}, claim: {read: last, outcome: ok}}
  - heal: all
  - {read: {key: price, at: b}, after: 20s, claim: {read: last, outcome: ok}}

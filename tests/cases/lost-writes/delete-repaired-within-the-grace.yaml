title: A delete that is repaired within gc_grace stays done
cluster: {replication: {leaderless: {write: quorum, tombstones: {gc_grace: 10s, compact_every: 1s}}}}
data: {x: 1}
script:
  - isolate: c
  - delete: {at: a, key: x}
  - pause: 3s
  - heal: all
  - repair: c
  - pause: 12s
  - {read: {at: c, key: x}, claim: {read: last, stale: false}}
expect: [converged, {lost_writes: 0}, {replica: c, key: x, holds: ~}]

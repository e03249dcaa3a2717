title: A delete is forgotten before the last replica hears of it
cluster: {replication: {leaderless: {write: quorum, read: quorum, tombstones: {gc_grace: 10s, compact_every: 1s}}}}
clients: [{name: p, at: a}]
data: {x: 1}
script:
  - crash: c
  - delete: {by: p, key: x}
  - pause: 20s
  - restart: c
  - repair: all
  - until: converged
expect: [{replica: a, key: x, holds: 1}, {lost_writes: 1}]
# says: --set leaderless.tombstones.gc_grace=10d
# says: --set replace_instead_of_restart=c

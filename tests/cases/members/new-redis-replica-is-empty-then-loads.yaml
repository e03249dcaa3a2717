title: A new Redis replica answers with nothing, and then refuses reads while it loads its copy
system: redis
cluster: {replication: {primary: {sync_duration: 2s}}}
network: {latency: 1ms}
data: {x: old}
script:
  - add_replica: d
  - pause: 4900ms
  - {read: {at: d, key: x}, claim: {all: [{read: last, returns: ~}, {stale_reads: 1}]}}
  - pause: 200ms
  - {read: {at: d, key: x}, claim: {refused: 1}}
  - until: settled
  - {read: {at: d, key: x}, claim: {read: last, returns: old}}
# says: LOADING

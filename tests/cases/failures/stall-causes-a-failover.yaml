# says: No failover for outages under
# why:
title: A primary that stalls for a moment is replaced, and its client is refused
system: redis
cluster: {replicas: [r1, r2, r3], replication: {primary: {failover: {after: 2s}}}}
network: {latency: 1ms}
script:
  - write: {key: x, value: 1}
  - {freeze: r1, after: 2s}
  - {thaw: r1, after: 10s}
  - {write: {key: x, value: 2}, after: 40s}
expect: [{lost_writes: 0}]

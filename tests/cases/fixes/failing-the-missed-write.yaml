# never says: semi_sync
title: A change that only makes the missed write fail is no fix for a stale read
system: mariadb
cluster: {replicas: [source, report]}
network: {latency: 2ms}
data: {rate: 3}
script:
  - isolate: report
  - write: {key: rate, value: 4}
  - {read: {key: rate, at: report}, after: 15s}
expect: [{stale_reads: 1}]

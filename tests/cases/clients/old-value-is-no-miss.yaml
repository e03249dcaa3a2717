title: A read of an old value is no miss, so on_miss does not repeat it
cluster: {replication: {postgres: {apply: 250ms}}}
network: {latency: 1ms}
clients:
  - {name: shop}
  - {name: ann, at: c, on_miss: ask_primary}
  - {name: ben, at: c, on_miss: {retry_after: 100ms, times: 4}}
data: {price: 0}
script:
  - write: {by: shop, key: price, value: 1}
  - until: {write: last, outcome: ok}
  - {read: {by: ann, key: price}, claim: {stale_reads: 1}}
  - {read: {by: ben, key: price}, claim: {stale_reads: 2}}

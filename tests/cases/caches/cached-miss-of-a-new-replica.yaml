# why: last-read
# says: d joined without a bootstrap, so it copied no data. 170 ms Ben refilled the cache
title: A cached miss is blamed on the new replica that answered it
system: cassandra
cache: {}
clients: [{name: ben, at: a}]
data: {balance: 250}
script:
  - add_replica: {name: d, bootstrap: false, before: b}
  - read: {key: balance}
  - {read: {key: balance}, after: 1s}
expect: [{read: last, returns: null}, {stale_reads: 2}]

# why: a
# says: a has a copy of balance but does not own it
# says: d joined without a bootstrap, so it copied no data. 0 s You read only from replica d,
title: A former owner still has its copy, and a replica that joined without bootstrap has none
system: cassandra
data: {balance: 1}
script:
  - add_replica: {name: d, bootstrap: false, before: b}
  - read: {key: balance, at: d}
expect: [{stale_reads: 1}]

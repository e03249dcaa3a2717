# says: Why did Eva read page = "draft"?
# says: Had that not happened, Eva would have read nothing.
# never says: atomicity
title: A deleted document that returns is explained by the read that finds it
system: couchdb
cluster: {replicas: [server, tablet]}
clients: [{name: eva, at: server}, {name: tom, at: tablet}]
data: {page: empty}
script:
  - {isolate: tablet, after: 1s}
  - {write: {by: tom, key: page, value: draft}, after: 1s}
  - {delete: {by: eva, key: page}, after: 5s}
  - {heal: all, after: 5s}
  - until: converged
  - read: {by: eva, key: page}
expect: [{lost_writes: 0}]

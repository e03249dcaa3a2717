title: A client whose route leads across a partition times out
system: postgres
cluster:
  replicas: [hq, branch]
  replication: {postgres: {reads_from: primary}}
clients: [{name: admin, at: hq}, {name: clerk, at: branch}, {name: auditor}]
data: {price: 100}
script:
  - partition: [[hq], [branch]]
  - write: {by: admin, key: price, value: 80}
  - {read: {by: clerk, key: price}, claim: {timed_out: 1}}
  # A client without a home reaches every side.
  - {read: {by: auditor, key: price}, claim: {read: last, returns: 80}}
  # A step that names a replica moves the client there.
  - {read: {by: clerk, at: hq, key: price}, claim: {read: last, returns: 80}}
expect: [{timed_out: 1}, {stale_reads: 0}]

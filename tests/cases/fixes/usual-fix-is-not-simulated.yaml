# No fix has failed if none was tried.
# says: a lightweight transaction
# never says: No fix was found
title: Two withdrawals at QUORUM
system: cassandra
cluster: {replication: {leaderless: {write: quorum, read: quorum}}}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {balance: 500}
script:
  - read: {by: ann, key: balance}
  - read: {by: ben, key: balance}
  - write: {by: ann, key: balance, value: 400}
  - {write: {by: ben, key: balance, value: 450}, after: 1s}
expect: [lost_updates: 1]

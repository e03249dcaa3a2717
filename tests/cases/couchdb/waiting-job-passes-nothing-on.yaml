title: A replication job that waits for its next attempt passes on no new write
system: couchdb
cluster: {replicas: [home, shop]}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
data: {list: milk}
script:
  - crash: shop
  - write: {by: ann, key: list, value: tea}
  - {restart: shop, after: 10s}
  - write: {by: ann, key: list, value: jam}
  - pause: 15s
  - {read: {by: ben, key: list}, claim: {all: [{read: last, returns: milk}, {not: settled}]}}
# says: Replication to shop was interrupted

title: A revision is current whoever made it, and a deleted document needs none
system: couchdb
cluster: {replicas: [home, shop]}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}, {name: cid, at: home}]
data: {list: milk}
script:
  - write: {by: ann, key: list, value: tea}
  - write: {by: ben, key: list, value: tea}
  - until: converged
  - delete: {by: ann, key: list, if_version: last}
  - read: {by: cid, key: list}
  - {write: {by: cid, key: list, value: jam, if_version: last}, claim: {refused: 0}}
  - {write: {by: ann, key: list, value: figs, if_version: last}, claim: {refused: 1}}

# Ann reads the winner, although the loser was written later. Ben still names the loser.
title: A write continues the revision that it names, whether that is the winner or not
system: couchdb
cluster: {replicas: [home, shop]}
network: {latency: 2ms}
clients: [{name: ann, at: home}, {name: ben, at: shop}]
data: {list: milk}
script:
  - isolate: shop
  - write: {by: ann, key: list, value: ann1}
  - write: {by: ann, key: list, value: ann2}
  - write: {by: ben, key: list, value: ben1}
  - {heal: all, after: 1s}
  - {until: converged, claim: {replica: shop, key: list, siblings: [ann2, ben1]}}
  - {read: {by: ann, key: list}, claim: {read: last, returns: ann2}}
  - write: {by: ann, key: list, value: tea, if_version: last}
  - delete: {by: ben, key: list, if_version: last}
  - until: converged
expect: [{refused: 0}, {lost_writes: 0}, {replica: shop, key: list, siblings: [tea]}]

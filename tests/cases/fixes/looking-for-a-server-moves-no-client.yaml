# The step puts Ann beside the standby. Without its `at`, she would be at home beside the primary.
# why:
# never says: write.at=~
title: A client behind a partition does not find the primary by looking for it
system: postgres
cluster: {replicas: [hq, branch]}
clients: [{name: ann, at: hq}]
data: {price: 100}
script:
  - isolate: branch
  - crash: branch
  - write: {at: branch, key: price, value: 80}
  - pause: 5s
expect: [{available: 0%}]

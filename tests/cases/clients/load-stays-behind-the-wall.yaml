title: A load from the primary moves no client across a partition
system: postgres
cluster: {replicas: [hq, branch]}
cache: {load_from: primary}
clients: [{name: clerk, at: branch}]
data: {price: 100}
script:
  - isolate: branch
  - read: {key: price}
expect: [{timed_out: 1}]

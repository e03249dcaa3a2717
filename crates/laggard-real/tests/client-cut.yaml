title: A client is cut off from its server
system: redis
cluster: {replicas: 1}
clients: [{name: ann, timeout: 1s}]
script:
  - isolate: ann
  - read: {key: k}

title: A member of a region gets the initial values after it has lost its disk
cluster: {replication: {multi_region: {}}}
data: {stock: 5}
script:
  - destroy: b
  - restart: b
  - {until: {replica: b, key: stock, holds: 5}, within: 10s}
expect: [converged]

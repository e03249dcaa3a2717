title: An eventual read does not return a write that only a minority has
system: dynamodb
cluster: {replicas: 5}
network: {latency: 10ms}
clients: [{name: writer, at: a}, {name: near, at: a}, {name: far, at: b}]
data: {stock: 5}
script:
  - partition: [[a, b], [c, d, e]]
  - write: {by: writer, key: stock, value: 4}
  - {pause: 50ms, claim: {replica: b, key: stock, holds: 4}}
  - {read: {by: near, key: stock}, claim: {read: last, returns: 5}}
  - {read: {by: far, key: stock}, claim: {read: last, returns: 5}}

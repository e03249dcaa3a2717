title: A shop
cluster: {replicas: [db]}
cache: {latency: 1s}
clients: [{name: ann, timeout: 1min}, {name: ben, timeout: 1min}]
data: {price: 10}

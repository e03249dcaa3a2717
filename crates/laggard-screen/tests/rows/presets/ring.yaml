title: Three keys
cluster:
  replicas: [ams, ber, par]
  replication: {leaderless: {n: 2, write: all, timeout: 2s}}
network: {latency: 100ms}
clients: [{name: ann, at: par}]
data: {cart: tea, name: ann, price: 10}

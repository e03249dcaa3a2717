title: Favourite colour
seed: 42
cluster:
  replicas:
    - {name: ams, zone: europe}
    - {name: lon, zone: europe, clock: {skew: 2s}}
    - {name: nyc, zone: north-america-east-1}
    - {name: tokyo-千代田区-rack-17, zone: asia}
    - {name: n5, zone: asia}
  replication: {leaderless: {n: all, timeout: 30s, anti_entropy: {every: 3s}}}
  conflicts: siblings
network: {latency: 2s}
clients: [{name: alice, at: ams}, {name: bob, at: tokyo-千代田区-rack-17}]
data: {user123: blue}

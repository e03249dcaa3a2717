title: Favourite colour
seed: 42
cluster:
  replicas: [ams, lon, nyc]
  replication: {primary: {timeout: 30s, writes_elsewhere: refuse, failover: {after: 3s, quorum: 2}}}
network: {latency: 200ms}
data: {user123: blue}

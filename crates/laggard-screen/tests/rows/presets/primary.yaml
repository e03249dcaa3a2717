title: Improvised
cluster: {replicas: [r1, r2, r3], replication: {primary: {}}}
network: {latency: 900ms}
clients: [{name: ann, at: r1}, {name: ben, at: r3}]
data: {color: blue}

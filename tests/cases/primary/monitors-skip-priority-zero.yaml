title: Monitors skip a replica with priority 0, although 0 is the lowest number
cluster: {replication: {primary: {priorities: {b: 0}, failover: {after: 5s, quorum: 2}}}}
network: {latency: 20ms}
script:
  - {freeze: a, after: 3s}
  - {until: {any: [{primary: b}, {primary: c}]}, claim: {primary: c}}

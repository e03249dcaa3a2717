title: Monitors promote nobody if every replica has priority 0
cluster: {replication: {primary: {priorities: {b: 0, c: 0}, failover: {after: 5s, quorum: 2}}}}
network: {latency: 20ms}
script:
  - {freeze: a, after: 3s}
  - {pause: 20s, claim: {not: {any: [{primary: b}, {primary: c}]}}}

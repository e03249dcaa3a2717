# The only replica of x is b.
title: Removing a dead node loses the keys that only it held, once the removal has ended
system: cassandra
cluster: {replication: {leaderless: {n: 1}}}
network: {latency: 1ms}
data: {x: old}
script:
  - crash: b
  - {remove_replica: b, claim: {lost_writes: 0}}
  - {until: settled, within: 2min}
expect: [{lost_writes: 1}]

# says: checks a condition only
# never says: ; was 
title: The answer says why a condition did not help
system: dynamodb-global
cluster: {replicas: [{name: us, zone: east}, {name: eu, zone: west}]}
network: {latency: 500ms}
clients: [{name: ann, at: us}, {name: ben, at: eu}]
data: {item: first}
script:
  - read: {by: ann, key: item, level: strong}
  - read: {by: ben, key: item, level: strong}
  - write: {by: ann, key: item, value: red, if_version: last}
  - {write: {by: ben, key: item, value: blue, if_version: last}, after: 50ms}
expect: [{lost_writes: 1}]

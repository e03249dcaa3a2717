# A read from the primary costs a round trip here, and a second read after a miss costs nothing.
# why:
# says: Simplified: in this model, clients reach a distant replica
title: A fix whose trip to the primary is free is marked
system: mongodb
cluster: {replication: {primary: {reads_from: any, acks: 0}}}
network: {latency: 3ms}
clients: [ann]
script:
  - {write: {key: ticket, value: new}, after: 1s}
  - read: {key: ticket, at: c}
expect: [{stale_reads: 1}]

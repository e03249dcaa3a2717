# The clock of b is slow, so b still has the tombstone that a has purged. A tombstone with a sibling
# is never purged. Both replicas acknowledge the write, so no missing acknowledgement starts the repair.
title: Anti-entropy after a fault repairs a tombstone that has got a sibling at only one replica
cluster:
  replicas: [a, {name: b, clock: {skew: -20s}}]
  replication:
    leaderless: {n: all, read_repair: off, anti_entropy: after_fault, tombstones: {gc_grace: 2s, compact_every: 1s}}
  conflicts: siblings
network: {latency: 10ms}
clients: [{name: ann, at: a}]
script:
  - delete: {by: ann, key: x}
  - {write: {by: ann, key: x, value: new, context: none}, after: 5s}
  - {pause: 1s, claim: {not: converged}}
  - pause: 30s
expect: [converged]

title: "GitHub, 2018: 43 seconds apart, a day to recover"
about: >-
  east accepts all writes (it is the primary) and sends copies afterwards. If two of the three sites lose contact with it for a second,
  they make west the primary (a failover). cloud only votes and keeps a copy. Ann opens an issue and closes it 20 seconds later.
play:
  goal: Ann closes her issue and gets an OK. Make it open again, with one partition that heals by itself.
  reached:
    all:
      - {write: last, by: ann, outcome: ok}
      - {replica: east, key: issue, holds: open}
      - {replica: west, key: issue, holds: open}
      - {read: last, returns: open}
  moves: 1
  least: 1
  allow: [{do: partition, for: 4300ms}]
  hints:
    - After a failover, the old primary must follow the new one, so it drops any writes that only it has.
    - east confirms writes even while it is cut off, but a partition lasts only 4.3 seconds.
    - Cut east off just before it can send the copy of "closed".
  debrief: |
    east confirmed "closed", but the copies never arrived. The other two sites made west the primary, so east followed west and dropped the write.
    At GitHub, the link was down for 43 seconds. Afterwards, each coast had writes that the other lacked. Recovery took 24 hours.
    Here the partition is a tenth as long, and east simply discards the write. GitHub kept such writes (954 in one cluster) and reconciled them by hand.
  never_promised: that a confirmed write is anywhere but on the primary.
  source: GitHub, "October 21 post-incident analysis", 2018-10-30, github.blog/2018-10-30-oct21-post-incident-analysis
  cures:
    - say: Never make the other coast the primary
      set: [cluster.replication.primary.priorities.west=0]
      price: While east is cut off, west cannot write. If east is gone for good, an operator must step in.
    - {say: Fail over twice as fast, set: [cluster.replication.primary.failover.after=500ms]}
    - {say: Let Ann read only from the primary, set: [cluster.replication.primary.reads_from=primary]}
    - say: Confirm a write only when a second site has it (semi-synchronous)
      set: [cluster.replication.primary.acks=1]
      price: A primary that is cut off cannot confirm any writes.
seed: 1
cluster:
  replicas: [east, west, cloud]
  replication:
    primary: {acks: 0, priorities: {cloud: 0}, failover: {after: 1s}}
network: {latency: 60ms, links: [{between: [east, cloud], latency: 80ms}]}
clients: [{name: ann, at: east}]
data: {issue: none}
script:
  - write: {by: ann, key: issue, value: open}
  - pause: 20s
  - write: {by: ann, key: issue, value: closed}
  - pause: 20s
  - read: {by: ann, key: issue}
expect: [{lost_writes: 0}, {read: last, returns: closed}]

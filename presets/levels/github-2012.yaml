title: "GitHub, 2012: the one that was out of date"
about: >-
  db1 accepts all writes (it is the primary), and db2 and db3 copy them. A watcher on db3 picks a new primary if db1 is silent for a second.
  Ann creates a repository with the unused number 16. Later, Eve asks db3 for 16 too, and gets it only if it is unused.
play:
  goal: Give the number 16 to both Ann and Eve. Each must get an OK.
  reached: {all: [{write: last, by: ann, outcome: ok}, {write: last, by: eve, outcome: ok}]}
  moves: 1
  least: 1
  allow: [{do: partition, at: [db2, db3]}, {do: crash, at: [db1]}]
  hints:
    - Eve needs a primary that has never received Ann's repository.
    - The watcher cannot tell a dead db1 from a broken link.
    - Cut db3 off before Ann's write reaches it.
  debrief: |
    db3 missed Ann's write and made itself the primary on its own. The two primaries (a split brain) then gave out the same number.
    At GitHub, an out-of-date node elected itself. New records got numbers that were already in use. For seven minutes, outsiders could open 16 private repositories.
    GitHub had configured a majority vote, but the cluster manager broke that rule. In this level, the single watcher represents that fault.
  never_promised: that MySQL's numbers agree with those that GitHub kept in Redis.
  source: GitHub, "GitHub availability this week", 2012-09-14, github.blog/2012-09-14-github-availability-this-week
  cures:
    - {say: Let the watcher wait 2 seconds, set: [cluster.replication.primary.failover.after=2s]}
    - say: Put a watcher on each machine, and let two decide (a majority)
      set: ["cluster.replication.primary.failover.monitors=[db1, db2, db3]"]
      price: A machine that is cut off cannot write, so Eve must wait for the network.
    - say: Confirm a write only when a replica has it (semi-synchronous)
      set: [cluster.replication.primary.acks=1]
      price: db3 still makes itself the primary and stores Eve's 16. It just cannot confirm it.
seed: 1
cluster:
  replicas: [db1, db2, db3]
  replication:
    primary: {acks: 0, failover: {after: 1s, monitors: [db3]}}
network: {latency: 100ms, links: [{between: [db1, db3], latency: 200ms}]}
clients: [{name: ann, at: db1}, {name: eve, at: db3}]
keys: [repo16]
script:
  - write: {by: ann, key: repo16, value: ann, if_absent: true}
  - pause: 5s
  - write: {by: eve, key: repo16, value: eve, if_absent: true}
  - pause: 3s
expect: [{refused: 1}]

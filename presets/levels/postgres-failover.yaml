title: Committed, and gone after the failover
about: >-
  The PostgreSQL primary, db1, sends its log to two standbys, db2 and db3. Ann pays for an order, and db1 commits the payment.
  Then db1 crashes and loses its disk. Following the emergency plan, the operator makes db2 the primary (a failover). Ann then checks her order.
system: postgres
play:
  goal: Ann's payment is committed. Make the new primary tell her that the order is unpaid.
  reached: {all: [{write: last, by: ann, outcome: ok}, {primary: db2}, {read: last, outcome: ok}, {read: last, returns: unpaid}]}
  moves: 1
  least: 1
  allow: [cut]
  hints:
    - The operator always promotes db2, and never looks at db3.
    - Cut the link from db1 to db2 before the payment has crossed it.
  debrief: |
    db1 confirmed the commit as soon as the payment was on its own disk. By default, it does not wait for a standby (asynchronous replication).
    Cutting the link kept the payment from db2. db3 had it, but the operator promoted db2 without comparing the two.
    A promoted standby continues from the log that it has. It does not fetch anything from other standbys, or report any loss.
  never_promised: that a standby has a commit, unless you tell the primary to wait for that standby.
  cures:
    - {say: "Use the strictest commit: synchronous_commit = remote_apply", set: [cluster.replication.postgres.synchronous_commit=remote_apply]}
    - {say: "Wait for one: synchronous_standby_names = 'ANY 1 (db1, db2, db3)'", set: ["cluster.replication.postgres.synchronous_standby_names=ANY 1 (db1, db2, db3)"]}
    - say: "Wait for both: synchronous_standby_names = 'ANY 2 (db1, db2, db3)'"
      set: ["cluster.replication.postgres.synchronous_standby_names=ANY 2 (db1, db2, db3)"]
      price: One dead standby stops all commits. ANY 1 is enough if the operator promotes the standby with the most log.
cluster: {replicas: [db1, db2, db3]}
network:
  latency: 100ms
  links: [{between: [db1, db2], latency: 200ms}]
clients: [{name: ann, at: db1}]
data: {order: unpaid}
script:
  - pause: 1s
  - write: {by: ann, key: order, value: paid}
  - pause: 3s
  - destroy: db1
  - pause: 1s
  - promote: db2
  - pause: 2s
  - read: {by: ann, key: order, at: db2}
expect: [{read: last, returns: paid}]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A commit that waits for its synchronous standby is invisible at the primary. But the primary has sent it to all
# standbys already, and each shows it as soon as it has applied it. So the primary is not always the newest server.
# Here db2 is frozen, which makes the wait long enough to watch. On a healthy cluster it lasts about a millisecond.

title: "PostgreSQL: a standby is ahead of its primary"
about: While a PostgreSQL commit waits for the synchronous standby, another standby already shows it, but the primary does not.
seed: 1
system: postgres

cluster:
  replicas: [db1, db2, db3]
  replication:
    postgres:
      synchronous_standby_names: FIRST 1 (db2)
      timeout: 20s

network:
  latency: 1ms

clients:
  - {name: alice, at: db1}
  - {name: bob, at: db3}

data: {invoice: open}

script:
  - say: Each commit at the primary, db1, waits for the synchronous standby, db2. Commits do not wait for db3.
    claim: {all: [{primary: db1}, {replica: db3, key: invoice, holds: open}]}
  - freeze: db2
  - write: {by: alice, key: invoice, value: paid}
  - pause: 1s
  - read: {by: bob, key: invoice}
  - say: db2 freezes. Alice pays the invoice, and her commit waits. Bob reads from db3, which already shows the invoice as paid.
    claim: {all: [{read: last, returns: paid}, {replica: db2, key: invoice, holds: open}]}
  - predict: To be sure, Bob will read from the primary. What will it answer?
    choices: {a: paid, b: open, c: a timeout}
  - pause: 500ms
  - read: {by: bob, at: db1, key: invoice}
    answer: b
  - say: It says that the invoice is open. The primary hides a commit until db2 acknowledges it, but a standby shows whatever it has applied.
    claim: {all: [{read: last, returns: open}, {replica: db3, key: invoice, holds: paid}, {violated: monotonic_reads, by: bob}]}
  - pause: 1s
  - thaw: db2
  - until: converged
  - pause: 500ms
  - read: {by: bob, at: db1, key: invoice}
  - say: db2 resumes and acknowledges the commit. Only now does Alice get her OK, and only now does the primary show the payment.
    claim: {all: [{read: last, returns: paid}, {write: last, outcome: ok}, {write: last, took: 2s}]}

expect:
  - converged
  - lost_writes: 0

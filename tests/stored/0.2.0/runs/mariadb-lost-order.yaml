# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Semi-synchronous replication: a commit waits until one replica has received it, for 10 s at most. With MariaDB's
# default wait point, AFTER_COMMIT, other clients see the row during that wait. If the primary crashes then, the promoted
# replica lacks a row that they have seen. With `semi_sync: after_sync` nobody sees it.

title: MariaDB loses an order that everybody saw
about: Semi-synchronous MariaDB (or MySQL) with AFTER_COMMIT shows a commit that no replica has, and then the primary crashes.
system: mariadb

cluster:
  replicas: [db1, db2, db3]
  replication:
    mariadb: {semi_sync: after_commit, timeout: 20s}

network:
  latency: 1ms

clients:
  - {name: alice, at: db1}
  - {name: packer, at: db1}
  - {name: billing, at: db1}

data: {order: none}
seed: 1
keys: [order]
saved: {version: "0.2.0", at_end: {reads: 1, stale_reads: 0, writes: 2, lost_writes: 0, refused: 0, timed_out: 0, converged: false}}
script:
  # A saved session. Each step comes at its very moment: change one, and the later ones may mean
  # something else. What the preset expected and claimed of its own script is left out.
  - {at: 586011929ns, step: 0, delete: {by: alice, at: db2, key: order}}
  - {at: 586011929ns, step: 1, partition: {around: db1}}
  - {at: 593724125ns, step: 2, write: {by: alice, at: db1, key: order, value: tea}}
  - {at: 603854006ns, step: 5, read: {by: alice, at: db1, key: order}}
  - {at: 603854006ns, step: 6, note: the session was saved here}

# read:   select name from item where id < ?
# missed: delete from item where name = ?
#
# The time between the write and the read was measured. The latency and the lag are assumptions.
# Replace them with those of your servers, and then run `laggard why` on this file.

title: "A read at the replica: deleted rows"
system: postgres

cluster:
  replicas: [primary, replica]
  replication:
    postgres: {apply: 200ms}

network:
  latency: 1ms

clients:
  - {name: app, at: replica, route: round_robin}

data: {row: old}
script:
  - delete: {by: app, key: row}
  - pause: 87ms
  - read: {by: app, key: row}
  - until: converged

# The lines above come from `laggard-postgres -o race.yaml`, whose test compares its output with them.
# says: 1 read (1 stale)
expect:
  - stale_reads: 1

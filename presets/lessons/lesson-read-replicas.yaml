# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson read-replicas`: the same reload in a SQL database, where the network is fast and the replica is slow.

title: Read replicas
about: Ann saves her photo on one PostgreSQL server, and two others answer her reads. When do those two show it?
lesson:
  minutes: 5
  predict: whether a read replica shows a write that it has received, and what each remedy costs
  terms: [primary, log, standby, apply, commit]
  rule: A read replica first receives a write and then applies it. Readers see only the writes that it has applied.
  beyond: If the primary waits for only one replica, the other replica may still show the old value.
  problems: [read-replicas]

system: postgres
cluster:
  replicas: [db1, db2, db3]
  replication: {postgres: {apply: 400ms}}
network: {latency: 1ms}
clients: [{name: ann, at: db2, route: round_robin}]
data: {photo: cat}

script:
  - write: {by: ann, key: photo, value: cow}
  - say: The primary, db1, accepts all writes, such as Ann's cow, and records them in its log. Two read replicas, or standbys, copy that log.
    claim: {all: [{primary: db1}, {replica: db1, key: photo, holds: cow}]}
  - predict: Ann has replaced her cat with a cow. Both standbys receive it in 1 ms, but are busy for 400 ms. What will she read there after 50 ms?
    choices: {a: cow, b: cat}
    note: Most choose a, because the write has arrived. Ask what a server still has to do after it receives a write.
  - pause: 50ms
  - read: {by: ann, key: photo}
    answer: b
  - say: She sees the cat. db2 has received the write, but still has to apply it to its tables, which takes this busy replica 400 ms.
    show: messages
    claim: {all: [{read: last, returns: cat}, {violated: read_your_writes, by: ann}]}
    note: An idle replica needs less than a millisecond. Even so, in our measurements more than half of the reads right after the OK were stale.
  - until: converged
    show: replicas
  - set: {synchronous_standby_names: "ANY 2 (db2, db3)"}
  - say: To commit a write is to make it final. So far, the primary has said OK on its own. From now on, each commit waits for both standbys.
    claim: {replica: db2, key: photo, holds: cow}
  - predict: The primary says OK only when both standbys have the write on disk. Ann will save a fox. What will she read from a standby 50 ms later?
    choices: {a: fox, b: cow}
    note: Most choose a, because this is called synchronous replication. The setting is `synchronous_commit = on`, with both standbys listed as synchronous.
  - write: {by: ann, key: photo, value: fox}
  - pause: 50ms
  - read: {by: ann, key: photo}
    answer: b
  - say: She still sees the cow. The fox is safely stored on three disks, but neither standby has applied it yet.
    claim: {all: [{read: last, returns: cow}, {replica: db1, key: photo, holds: fox}, {read: last, stale: true}]}
  - until: converged
  - set: {synchronous_commit: remote_apply}
  - write: {by: ann, key: photo, value: owl}
  - read: {by: ann, key: photo}
  - say: One remedy is to make the primary wait until both standbys have applied the write. Ann sees her owl, but every write now takes over 400 ms.
    claim: {all: [{read: last, returns: owl}, {write: last, took: 400ms}]}
    note: The setting is `synchronous_commit = remote_apply`. Ask what happens to writes when one of the two standbys is down.
  - set: {synchronous_commit: local, reads_from: primary}
  - write: {by: ann, key: photo, value: bee}
  - read: {by: ann, key: photo}
  - say: Another remedy is to read from the primary. Writes do not wait and Ann sees her bee immediately, but the primary does all the work.
    claim: {all: [{read: last, returns: bee}, {write: last, took: {at_most: 10ms}}, {replica: db2, key: photo, holds: owl}]}
    note: Many applications read from the primary only for a few seconds after a user's write. The token from "Read your own writes" works here too.

expect: [converged]

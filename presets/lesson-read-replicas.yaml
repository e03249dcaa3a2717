# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson read-replicas`: the same reload in a SQL database, where the network is fast and the replica is slow.

title: Read replicas
about: One PostgreSQL server takes the writes, and two others answer the reads. Where does their lag come from?
lesson:
  minutes: 5
  predict: whether a read replica shows a write that it has received, and which remedy helps at what price
  terms: [primary, log, standby, apply, commit]
  rule: A read replica receives a write first and applies it later. Its readers see only what it has applied.
  beyond: If the primary waits for one replica only, the other one may still show the old value.
  problems: [read-replicas]

system: postgres
cluster:
  replicas: [db1, db2, db3]
  replication: {postgres: {apply: 400ms}}
network: {latency: 1ms}
clients: [{name: ann, at: db2, route: round_robin}]
data: {photo: cat}

script:
  - say: One server, the primary db1, takes all writes and lists them in order, in its log. Two read replicas (standbys) copy that log.
    claim: {all: [{primary: db1}, {replica: db1, key: photo, holds: cat}]}
  - write: {by: ann, key: photo, value: dog}
  - predict: Ann changes a cat to a dog. That reaches both standbys in 1 ms, but they are busy for 400 ms. What does she read there 50 ms later?
    choices: {a: dog, b: cat}
    note: Most say a, because the write has arrived. Ask what a server must still do with a write that has arrived.
  - pause: 50ms
  - read: {by: ann, key: photo}
    answer: b
  - say: The cat. db2 has received the dog, but must still apply it to its tables. This busy replica needs 400 ms for that.
    claim: {all: [{read: last, returns: cat}, {violated: read_your_writes, by: ann}]}
    note: An idle replica needs less than a millisecond. Even there, more than half of the reads right after the OK were stale.
  - until: converged
  - set: {synchronous_standby_names: "ANY 2 (db2, db3)"}
  - say: To commit a write is to make it final and say OK. The primary did that alone, but from now on a commit waits for both standbys.
    claim: {replica: db2, key: photo, holds: dog}
  - predict: The primary says OK only when both replicas have the write on disk. Ann will save a fox. What does she read at a standby 50 ms later?
    choices: {a: fox, b: dog}
    note: Most say a, since this is called synchronous replication. It is `synchronous_commit = on`, with both standbys named.
  - write: {by: ann, key: photo, value: fox}
  - pause: 50ms
  - read: {by: ann, key: photo}
    answer: b
  - say: Still the dog. The fox is safe on three disks, but no standby has applied it yet.
    claim: {all: [{read: last, returns: dog}, {replica: db1, key: photo, holds: fox}]}
  - until: converged
  - set: {synchronous_commit: remote_apply}
  - write: {by: ann, key: photo, value: owl}
  - read: {by: ann, key: photo}
  - say: "First remedy: the primary waits until both replicas have applied the write. Ann sees her owl, but every write takes 400 ms."
    claim: {all: [{read: last, returns: owl}, {write: last, took: 400ms}]}
    note: This is `synchronous_commit = remote_apply`. Ask what happens to the writes when one of the two replicas is down.
  - set: {synchronous_commit: local, reads_from: primary}
  - write: {by: ann, key: photo, value: bee}
  - read: {by: ann, key: photo}
  - say: "Second remedy: no write waits, and Ann reads from the primary. She sees her bee at once, but the primary does all the work."
    claim: {all: [{read: last, returns: bee}, {write: last, took: {at_most: 10ms}}, {replica: db2, key: photo, holds: owl}]}
    note: Many applications do this only for some seconds after a user's write. The token of "Read your own writes" works here too.

expect: [converged]

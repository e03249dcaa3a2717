# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json

title: A synchronous and an asynchronous follower
about: The leader acknowledges a write once one follower has it. It does not wait for the other follower.
retells:
  - source: Kleppmann, Designing Data-Intensive Applications (DDIA), 1st edition
    place: figure 5-2
    example: a synchronous and an asynchronous follower
system: postgres

cluster:
  replicas: [db1, db2, db3]
  replication:
    postgres: {synchronous_standby_names: db2}
network: {latency: 200ms, links: [{between: [db1, db3], latency: 1500ms}]}
clients: [{name: ann, at: db1}, {name: ben, at: db3}]
data: {badge: moon}

script:
  - say: The leader is db1. It waits for db2, its synchronous follower, but not for db3, which is asynchronous.
    claim: {primary: db1}
  - predict: Ann will write sun. Which followers will have it when she gets her OK?
    choices: {a: neither, b: only db2, c: both}
  - write: {by: ann, key: badge, value: sun}
  - until: {write: last, by: ann, outcome: ok}
  - judge:
      a: {replica: db2, key: badge, holds: moon}
      b: {all: [{replica: db2, key: badge, holds: sun}, {replica: db3, key: badge, holds: moon}]}
      c: {replica: db3, key: badge, holds: sun}
    answer: b
  - pause: 100ms
  - read: {by: ben, key: badge}
  - say: Only db2 has sun. The write is still in flight to db3, so Ben reads moon there after Ann got her OK.
    show: messages
    claim: {all: [{write: last, outcome: ok}, {read: last, returns: moon}]}
  - until: converged
  - crash: db2
  - write: {by: ann, key: badge, value: star}
  - pause: 2500ms
  - say: Now db2 is down, and Ann's next write times out. A leader cannot acknowledge a write without its synchronous follower.
    claim: {write: last, outcome: error}
  - restart: db2
  - until: converged

expect: [converged, {stale_reads: 1}, {lost_writes: 0}]

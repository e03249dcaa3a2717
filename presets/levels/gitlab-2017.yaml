title: "GitLab, 2017: the standby that fell behind"
about: >-
  PostgreSQL on db1 records each change in a log, and sends the log to its copy, db2 (a standby). To save space,
  db1 keeps only the last two writes in the log. Ann creates a project. Two minutes later, a spammer writes four times.
play:
  goal: Leave db2 behind for good, with one partition that heals by itself.
  reached: {all: [{replica: db1, key: spam, holds: 4}, {replica: db2, key: spam, lacks: 4}]}
  moves: 1
  least: 1
  allow: [{do: partition, at: [db2], for: 90s}]
  turns: [story]
  hints:
    - When a standby reconnects, it asks for the part of the log that it has missed.
    - db2 must miss more writes than db1 keeps.
    - Cut db2 off just before the spam begins.
  debrief: |
    db2 came back, but db1 had already removed the part of the log that db2 needed. Only a complete new copy can help now.
    At GitLab, the standby fell behind because of spam, not a partition. An engineer emptied it to make a new copy. When the copying seemed to hang, the engineer deleted the data again, but on the primary.
    None of the regular backups was usable. Six hours of changes were lost, including at least 5,000 projects.
  never_promised: that a standby can always catch up, or that a replica is a backup.
  source: GitLab, "Postmortem of database outage of January 31", 2017-02-10, about.gitlab.com/blog/2017/02/10/postmortem-of-database-outage-of-january-31
  cures:
    - say: Keep the log until db2 has it (a replication slot)
      set: [cluster.replication.postgres.slots=true]
      price: If a standby stays away, the log fills the primary's disk. A slot also cannot undo a command on the wrong machine.
    - {say: Let db2 notice the silence sooner (wal_receiver_timeout = 10s), set: [cluster.replication.postgres.wal_receiver_timeout=10s]}
    - {say: Send the log ten times as fast, set: [network.latency=2ms]}
    - say: Keep ten more writes of the log (wal_keep_size)
      set: [cluster.replication.postgres.wal_keep_size=1000B]
      price: The log takes more space, and a bigger wave of spam still outruns it.
seed: 1
system: postgres
cluster:
  replicas: [db1, db2]
  replication: {postgres: {max_wal_size: 200B}}
network: {latency: 20ms}
clients: [{name: ann, at: db1}, {name: spammer, at: db1}]
data: {project: none, spam: 0}
script:
  - write: {by: ann, key: project, value: new}
  - pause: 120s
  - write: {by: spammer, key: spam, value: 1}
  - pause: 1s
  - write: {by: spammer, key: spam, value: 2}
  - pause: 1s
  - write: {by: spammer, key: spam, value: 3}
  - pause: 1s
  - write: {by: spammer, key: spam, value: 4}
  - pause: 240s
  - read: {by: ann, key: spam, at: db2}
expect: [{read: last, returns: 4}]

# The problems after `laggard lesson cassandra`. docs/problems.md describes their form.

- title: A node comes back
  vary:
    window: [60, 70, 80]
    outage: [30, 40, 120, 130]
    level: [{name: ONE, value: one}, {name: QUORUM, value: quorum}]
    item: [tea, jam, rice]
  ask: >
    Cassandra has N = 3 and read repair, and keeps hints for the first $window s of an outage. Rome has been down for $outage s
    when Ann changes "none" to $item at QUORUM. Rome restarts. Ben reads there at $level.name before any hint can
    arrive, and again at ONE when no hint is pending. What does he get?
  preset:
    system: cassandra
    cluster: {replicas: [oslo, lima, rome], replication: {leaderless: {write: quorum, hints: {window: $(window)s}}}}
    network: {latency: 20ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: rome}]
    data: {order: none}
    script: [crash: rome, pause: $(outage)s]
  then:
    - write: {by: ann, key: order, value: $item}
    - pause: 1s
    - restart: rome
    - {pause: 1s, claim: {replica: rome, key: order, holds: none}}
    - {read: {by: ben, key: order, level: $level.value}, claim: {read: last, outcome: ok}}
    - pause: 1min
    - {read: {by: ben, key: order, level: one}, show: operations}
  outcome:
    - choice: none both times
      when: {stale_reads: 2}
      say: None both times. The write came too late for a hint, and a read at ONE repairs nothing. Rome answers although it is behind.
    - choice: none, then $item
      when: {all: [{stale_reads: 1}, {read: last, returns: $item}]}
      say: First none, because Rome answers before it has caught up. Then the hint delivers the $item.
    - choice: $item both times
      when: {stale_reads: 0}
      say: $Item both times. The read at QUORUM asks a second replica, and its read repair brings Rome up to date.
    - $item, then none

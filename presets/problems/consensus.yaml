# The problems after `laggard lesson consensus`. docs/problems.md describes their form.

- title: Who gets the seat?
  vary:
    n: &n {from: 3, to: 5}
    all: &all {first: $n, of: [oslo, lima, rome, bern, cork]}
    size: &size {from: 1, to: $(n - 1)}
    left: &left {first: $size, of: $all}
    right: &right {all: $all, except: $left}
    store:
      - {words: "The $n replicas keep one log by consensus, and Oslo leads", replicas: $all}
      - {words: "A majority of the $n replicas elects the leader, now Oslo, and commits each write", replicas: $all}
      # Each zone has a log of its own.
      - words: Each of $n replicas checks only its own copy
        replicas: [{for: replica, in: $all, do: {name: $replica, zone: $replica-site}}]
    counts: A majority is $(n / 2 + 1) of the $n replicas. Ann's side has $left.count, and Ben's has $right.count.
  ask: >
    $store.words. A partition separates $Left from $Right. Much later, Ann in Oslo and Ben in $Right.1 each book
    the free seat with a conditional write. Who gets an OK?
  preset:
    cluster:
      replicas: $store.replicas
      replication: {multi_region: {timeout: 1s, election: {timeout: 3s}}}
    network: {latency: 100ms}
    clients: &clients [{name: ann, at: oslo}, {name: ben, at: $right.1}]
    data: {seat: free}
    script: [read: {by: ann, key: seat}, read: {by: ben, key: seat}, partition: [$left, $right]]
  then:
    - pause: 20s
    - write: {by: ann, key: seat, value: Ann, if_version: last}
    - write: {by: ben, key: seat, value: Ben, if_version: last}
    - pause: 1100ms
      # If only Ben gets an OK, his side has elected a leader.
      claim:
        any:
          - {write: last, by: ann, outcome: ok}
          - {write: last, by: ben, outcome: error}
          - {for: replica, in: $right, do: {primary: $replica}}
  outcome:
    - choice: both
      when: {all: [{write: last, by: ann, outcome: ok}, {write: last, by: ben, outcome: ok}]}
      say: Both get an OK, so the seat is sold twice. Each condition was checked against a copy in which the seat was still free.
    - {choice: only Ann, when: {write: last, by: ann, outcome: ok}, say: Only Ann. $counts}
    - {choice: only Ben, when: {write: last, by: ben, outcome: ok}, say: "Only Ben, under a new leader. $counts"}
    - {choice: neither, when: {write: last, outcome: error}, say: Neither. $counts}

- title: A read during a partition
  vary:
    n: *n
    all: *all
    size: *size
    left: *left
    right: *right
    read:
      - {level: strong, words: first asks a majority whether it still leads}
      - {level: eventual, words: lets any replica of its side answer from its own copy}
  ask: >
    $n replicas keep one log by consensus, and Oslo leads. A partition separates $Left from $Right. Much later, Ben tries to book
    the free seat in $Right.1. Then Ann reads in Oslo, which $read.words. What does she get?
  preset:
    cluster: {replicas: $all, replication: {multi_region: {read: $read.level, timeout: 1s, election: {timeout: 3s}}}}
    network: {latency: 100ms}
    clients: *clients
    data: {seat: free}
    script: [partition: [$left, $right]]
  then:
    - pause: 20s
    - write: {by: ben, key: seat, value: Ben}
    - pause: 1100ms
    - read: {by: ann, key: seat}
  outcome:
    - choice: an error
      when: {read: last, outcome: error}
      say: An error. Oslo's side has $size of the $n replicas, which is not a majority. So Oslo cannot know whether its copy is current.
    - choice: free, which is stale
      when: {read: last, stale: true}
      say: Free, which is stale. The other $right.count replicas are a majority, so they have elected a leader and committed Ben's booking.
    - choice: free, which is current
      when: {read: last, returns: free}
      say: Free, which is current. Ben's side has $right.count of the $n replicas, which is not a majority, so it cannot commit his booking.

# The problems after `laggard lesson read-replicas`. docs/problems.md describes their form.

- title: Received or applied?
  vary:
    db2: {from: 200, to: 800, step: 100}
    db3: {from: 200, to: 800, step: 100}
    delay: {from: 50, to: 550, step: 100}
    commit:
      - {words: immediately, mode: local, standbys: "", wait: 0}
      - {words: when both standbys have it on disk, mode: "on", standbys: "ANY 2 (db2, db3)", wait: 0}
      - {words: when db2 has applied it, mode: remote_apply, standbys: db2, wait: $db2}
      - {words: when db3 has applied it, mode: remote_apply, standbys: db3, wait: $db3}
    times: They read about $(commit.wait + delay) ms after the write. db2 applies it after $db2 ms, and db3 after $db3 ms.
  ask: >
    A write is on the standbys' disks within 1 ms. db2 needs $db2 ms to apply it, and db3 needs $db3 ms. The primary
    acknowledges Ann's write $commit.words. $delay ms after her OK, Ben reads at db2 and Cleo at db3. Who sees her write?
  preset:
    system: postgres
    cluster: {replicas: [db1, db2, db3]}
    network: {latency: 1ms}
    clients: [{name: ann, at: db1}, {name: ben, at: db2}, {name: cleo, at: db3}]
    data: {photo: cat}
    script:
      - set: {standby: db2, apply: $(db2)ms}
      - set: {standby: db3, apply: $(db3)ms}
      - set: {synchronous_commit: $commit.mode, synchronous_standby_names: $commit.standbys}
  then:
    - write: {by: ann, key: photo, value: dog}
    - until: {write: last, outcome: ok}
    - pause: $(delay)ms
    - read: {by: ben, key: photo}
    - read: {by: cleo, key: photo}
  outcome:
    - {choice: both, when: {stale_reads: 0}, say: Both see the dog. $times}
    - {choice: neither, when: {stale_reads: 2}, say: Neither sees the dog. $times}
    - {choice: only Ben, when: {read: last, returns: cat}, say: Only Ben sees the dog. $times}
    - {choice: only Cleo, when: {read: last, returns: dog}, say: Only Cleo sees the dog. $times}

- title: How many standbys to wait for
  vary:
    fast: {from: 100, to: 300, step: 100}
    middle: {from: $(fast + 100), to: $(fast + 300), step: 100}
    slow: {from: $(middle + 100), to: $(middle + 300), step: 100}
    delay: {from: 50, to: $slow, step: 100}
  ask: >
    Three standbys always apply a write after $fast, $middle and $slow ms. Ann reads at any of them, $delay ms after her OK.
    What is the smallest number of standbys that must apply her write before the OK, so that she is sure to see it?
  least: {setting: {from: 1, to: 3}, choice: $setting}
  search: {asked: [db4, db3, db2]}
  preset:
    system: postgres
    cluster: {replicas: [db1, db2, db3, db4]}
    network: {latency: 1ms}
    clients: [{name: ann}]
    data: {photo: cat}
    script:
      - set: {standby: db2, apply: $(fast)ms}
      - set: {standby: db3, apply: $(middle)ms}
      - set: {standby: db4, apply: $(slow)ms}
  then:
    - set: {synchronous_commit: remote_apply, synchronous_standby_names: "ANY $setting (db2, db3, db4)"}
    - write: {key: photo, value: dog}
    - until: {write: last, outcome: ok}
    - pause: $(delay)ms
    - read: {at: $asked, key: photo}
  test:
    that: {read: last, returns: dog}
    holds: The primary waits for $setting of the 3. Ann reads $delay ms later at $asked and sees her dog.
    fails: The primary waits for $setting of the 3. Ann reads $delay ms later at $asked and still sees the cat.
    cases: possible reads
  rule: Ann may read at the slowest standby, so the OK must not come before $slow - $delay = $(slow - delay) ms. If the lag has no limit, wait for all.

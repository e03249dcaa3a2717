# The write succeeds if at most `4 - w` replicas crash. That is so in 3 of the 14 cases.
title: Reads/writes
lesson:
  minutes: 3
  predict: whether a write succeeds after a crash
  rule: A write needs W replicas that are up.
  problems:
    - title: Up & down
      vary:
        w: {from: 3, to: 4}
        crashes: {from: 1, to: 3}
        down: {pick: $crashes, of: [lima, rome, bern]}
      ask: |
        N = 4 and W = $w.
        - $Down will crash.
        - Ann writes "<b>".
        What does she get?
      preset:
        cluster:
          replicas: [oslo, lima, rome, bern]
          replication: {leaderless: {n: 4, write: $w}}
        clients: [{name: ann, at: oslo}]
        data: {price: 10}
      then:
        - {for: replica, in: $down, do: {crash: $replica}}
        - write: {key: price, value: 12}
        - pause: 1s
      outcome:
        - {choice: an OK, when: {write: last, outcome: ok}, say: Enough replicas are up.}
        - {choice: an error, when: {write: last, outcome: error}, say: Too few replicas are up.}
      rule: A write fails if the number of live replicas is < W.

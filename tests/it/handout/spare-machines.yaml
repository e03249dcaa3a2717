# A lesson without a script. Its own problem follows two built-in ones.
title: <i>Spare</i> machines
lesson:
  minutes: 3
  predict: whether a write succeeds after a crash
  rule: A write needs W replicas that are up.
  problems:
    - conflicts
    - title: A telling title
      vary:
        w: {from: 2, to: 3}
        price: {from: 11, to: 99}
      ask: |
        > N = 3 and W = $w.
        - Rome will crash.
        - Ann writes $price, and *says* "<script>".
        What does she get?
      preset:
        cluster: {replicas: [oslo, lima, rome], replication: {leaderless: {write: $w}}}
        clients: [{name: ann, at: oslo}]
      then: [crash: rome, write: {key: price, value: $price}, pause: 1s]
      outcome:
        - {choice: an <OK>, when: {write: last, outcome: ok}, say: Two replicas store $price.}
        - {choice: an error, when: {write: last, outcome: error}, say: Three cannot store $price.}

title: The score goes backwards
about: >-
  Ann reports a football score to oslo: 1-0, then 2-0. oslo sends copies to lima and rome. Ben looks three times, each time at the next machine: oslo, lima, rome.
  At the end Eve, an engineer, checks rome.
play:
  goal: Make Ben see the score go down. Then hide the fault, so that all three machines have 2-0 when Eve looks.
  reached: {all: [{violated: monotonic_reads, by: ben}, {read: last, by: eve, outcome: ok}, {read: last, returns: 2-0}, converged]}
  moves: 2
  least: 2
  allow: [hold, release]
  hints:
    - An old score is not enough. Ben must see a newer score first, and an older one after it.
    - Let 2-0 reach lima, but hold the copy for rome.
    - Release the copy after Ben has read at rome, and before Eve does.
  debrief: |
    Ben read 2-0 at lima and then 1-0 at rome. No machine ever went back, but Ben moved to a machine that was further behind.
    The guarantee that reads never go back in time is called monotonic reads.
    Then the copy arrived, and Eve found nothing wrong. Such faults are hard to find, because they leave no trace in the data.
  never_promised: that your next read is at least as new as your last one.
  cures:
    - {say: Confirm a score only when two machines have it, set: [cluster.replication.leaderless.write=2]}
    - say: Keep Ben at one machine (a sticky session)
      set: [clients.1.route=sticky]
      price: His score can still be old. If his machine fails, the next one may be behind.
    - say: Let Ben remember what he saw, and skip machines that are behind
      set: ["clients.1.guarantees=[monotonic_reads]", clients.1.when_unable=redirect]
      price: Each read must carry a token that says what the reader has seen.
cluster: {replicas: [oslo, lima, rome]}
network:
  latency: 300ms
  links: [{between: [oslo, rome], latency: 600ms}]
clients: [{name: ann, at: oslo}, {name: ben, at: oslo, route: round_robin}, {name: eve, at: rome}]
data: {score: 0-0}
script:
  - write: {by: ann, key: score, value: 1-0}
  - pause: 1s
  - read: {by: ben, key: score}
  - pause: 1s
  - write: {by: ann, key: score, value: 2-0}
  - pause: 1s
  - read: {by: ben, key: score}
  - pause: 1s
  - read: {by: ben, key: score}
  - pause: 2s
  - read: {by: eve, key: score}
expect: [{upholds: monotonic_reads, by: ben}, {read: last, returns: 2-0}]

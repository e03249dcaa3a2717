title: The old favorite color
about: >-
  Ann's favorite color is blue. Two machines store it: oslo for Ann, and lima for her friend Ben.
  Soon she will change it to green, and oslo will send a copy to lima. Later, Ben will look it up.
play:
  goal: Ann changes her color to green. Make Ben read blue afterwards.
  reached: {read: last, returns: blue}
  moves: 1
  least: 1
  allow: [{do: delay, by: 5s}]
  hints:
    - Ben asks only lima, so he reads blue if green is not there yet.
  debrief: |
    Ann was told "done" as soon as oslo had green. lima had not received green yet, so it gave Ben the old color. This is called a stale read.
    Nothing was lost, because green reached lima later. Copies that differ for a while but agree in the end are called eventually consistent.
  never_promised: that Ben would see the newest color immediately.
  cures:
    - {say: Send messages ten times as fast, set: [network.latency=50ms]}
    - {say: Ask both machines whenever somebody reads, set: [cluster.replication.leaderless.read=all]}
cluster: {replicas: [oslo, lima]}
network: {latency: 500ms}
clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
data: {color: blue}
script:
  - write: {by: ann, key: color, value: green}
  - {at: 2s, read: {by: ben, key: color}}
  - until: converged
expect: [{stale_reads: 0}]

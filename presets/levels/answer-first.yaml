title: The answer before the question
about: >-
  In a chat on three machines, Ann says hello at oslo and then asks "Pizza?". Ben reads that at lima and answers "Yes!".
  Cleo is far away, at rome. When the answer arrives there, she reads it and looks for the question.
play:
  goal: Make Cleo read Ben's answer and find no question.
  reached: {all: [{violated: writes_follow_reads, by: ben}, {read: last, by: cleo, outcome: ok}, {read: last, returns: null}]}
  moves: 1
  least: 1
  allow: [reorder]
  hints:
    - All that matters to Cleo is the order in which the copies reach rome.
    - Wait until the question is about to reach rome. The answer is right behind it.
  debrief: |
    Ben answered because he had read the question, so one write caused the other (causality).
    But the two copies took different paths to rome, and the answer overtook the question. rome showed each one as it arrived.
    Nothing was lost, and the question arrived a moment later. A store that never shows an effect before its cause is causally consistent.
  never_promised: that writes become visible in the order of cause and effect.
  cures:
    - {say: Stamp each write with a logical clock (Lamport), set: [cluster.clocks=lamport]}
    - say: Hide a write until everything that its writer had read has arrived
      set: ["clients.1.guarantees=[writes_follow_reads]"]
      price: Each write must carry a list of its causes. One late write hides every write that depends on it.
    - {say: Confirm a write only when two machines have it, set: [cluster.replication.leaderless.write=2]}
cluster: {replicas: [oslo, lima, rome]}
network:
  latency: 300ms
  links: [{between: [oslo, rome], latency: 2s}, {between: [lima, rome], latency: 1500ms}]
clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
script:
  - write: {by: ann, key: hello, value: Hi}
  - pause: 700ms
  - write: {by: ann, key: question, value: Pizza?}
  - until: {replica: lima, key: question, holds: Pizza?}
  - pause: 200ms
  - read: {by: ben, key: question}
  - pause: 500ms
  - write: {by: ben, key: answer, value: Yes!}
  - until: {replica: rome, key: answer, holds: Yes!}
    within: 10s
  - read: {by: cleo, key: answer}
  - read: {by: cleo, key: question}
  - pause: 1s
expect: [{read: last, returns: Pizza?}]

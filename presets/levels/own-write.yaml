title: I saved it, and it is not there
about: >-
  Three machines store Ann's profile photo, a cat. She saves a dog and then a fox.
  Each time, oslo says "saved" and sends copies to lima and rome.
  Then Ann opens her profile page, which is served by rome.
play:
  goal: Ann saves the fox. Make her own page, which comes from rome, show an older photo.
  reached: {all: [{write: last, by: ann, outcome: ok}, {any: [{read: last, returns: dog}, {read: last, returns: cat}]}]}
  moves: 1
  least: 1
  allow: [drop]
  hints:
    - Ann's page comes from rome. It does not matter what lima has.
    - If rome misses the dog, it still gets the fox. Which copy must never arrive?
  debrief: |
    oslo said "saved" before the other machines had the fox. You dropped the copy for rome, and nobody sent it again.
    The fox is safe at oslo and lima, but Ann's page came from rome, so she saw the dog.
    Some systems guarantee that you always see what you have saved yourself. This is called "read your writes".
  never_promised: that Ann would see her own writes. rome keeps the dog until she saves another photo.
  cures:
    - {say: Send a lost copy again after 5 seconds, set: [cluster.replication.leaderless.retransmit=5s]}
    - say: Show Ann's page only from a machine that has her last change
      set: ["clients.0.guarantees=[read_your_writes]", clients.0.when_unable=redirect]
      price: Ann's browser must remember her last change. Other people can still see the dog.
    - {say: Say "saved" only when two machines have the photo, set: [cluster.replication.leaderless.write=2]}
cluster: {replicas: [oslo, lima, rome]}
network:
  latency: 300ms
  links: [{between: [oslo, rome], latency: 600ms}]
clients: [{name: ann, at: oslo}]
data: {photo: cat}
script:
  - write: {by: ann, key: photo, value: dog}
  - pause: 2s
  - write: {by: ann, key: photo, value: fox}
  - pause: 2s
  - read: {by: ann, key: photo, at: rome}
expect: [{read: last, returns: fox}]

- rule: a thaw that costs a client her answer replaces an older event at a cache
  preset: |
    cluster: {replicas: 5, replication: {leaderless: {n: 3, write: quorum, read: one, timeout: 8s}}}
    cache: {latency: 1s, instances: [web1, web2, web3, web4], broadcast: 2s, fill: lease}
    clients: [{name: ann, cache: web1, timeout: 1min}, {name: ben, cache: web2, timeout: 1min}, {name: cleo, cache: none}]
    data: {price: 10}
  steps:
    - keys: 'i w i (2500 ms) i 4 w d Down×6 Enter : "freeze" Enter (12 s) C'
      shows: ["Ann's write took effect, but the answer from d was lost."]
      lacks: [broadcast found nothing]

- rule: a message that the user holds has one name
  preset: favorite-color
  steps:
    - {keys: w d h Esc, shows: [A message was held by hand], lacks: [held back, held up]}
    - {keys: Tab Tab, shows: [was held in the network], lacks: [held back, held up]}

- rule: the caption tells the first minute
  preset: favorite-color
  pause: reads
  steps:
    - {shows: ["\n All three replicas hold blue.\n Press w to write green at oslo."]}
    - keys: w (1 s)
      shows: ["\n Ann saved green at oslo. Version 2 reaches lima in 1 s.\n Press 2, then r to read"]
    - keys: 2 r
      shows:
        - "\n Ann saved green and then read blue. This breaks \"read your writes\".\n lima is behind. Version 2 arrives there in 1 s."
    - keys: g (3 s)
      shows:
        - "\n The replicas have converged: all three hold version 2.\n They differed for 3 s. Press p to cut lima off"
    - {keys: p, shows: ["\n A partition cuts lima off.\n No message crosses it. Press w"]}
    - {keys: w, shows: ["\n Ann saved red at lima. A partition blocks the message to oslo."]}
    - {keys: (1 s) 3 w, shows: ["\n Ann wrote red at lima, and Ben wrote "]}
    - {keys: P, shows: ["\n The partition has healed."]}
    - keys: g (16 s)
      shows:
        - "\n Ann saved red, and that acknowledged write is lost.\n A concurrent write won, because its timestamp was 1 s later."

- rule: the answer to a key gives way to a newer event
  preset: favorite-color
  pause: reads
  steps:
    - {keys: w +, shows: [messages sent from now on]}
    - {keys: (5 s), lacks: [messages sent from now on], matches: [^ The replicas have converged]}

- rule: a caption says how a write got around a slow or cut link
  preset: favorite-color
  set: [leaderless.anti_entropy.every=5s]
  pause: reads
  steps:
    - {keys: 1 l 2 +×4 Esc w (11 s), shows: [Anti-entropy brings version 2 to lima]}
    - anew: true
      keys: K Down Down Right×3 Esc 1 l 3 o Esc w (12 s)
      shows: [tokyo got it indirectly, 2 of 3 confirmed]
    - {keys: (4 s), shows: [TIMEOUT, tokyo got it indirectly]}

- rule: a caption counts a third concurrent write
  preset: favorite-color
  steps:
    - {keys: 1 p 2 p p 1 w i 2 w, shows: [Neither write saw the other]}
    - {keys: i i 3 w, shows: [Three writes conflict in all]}

- rule: a grown cluster still suggests the values of its script
  preset: postgres-saved-profile
  pause: reads
  steps:
    - {keys: K Right Right Esc w, shows: [saved Rome]}

- rule: advice and undo do not call a cut link a partition
  preset: chain
  pause: reads
  steps:
    - {keys: 2 l 3 x 1 w (1 s), shows: [restore every cut link]}
    - {keys: u u, shows: ['Undone: cut of a link']}

- rule: the first caption does not call an index a replica
  preset: dynamodb-index
  set: [tab=replicas]
  pause: reads
  steps:
    - {shows: [All four copies hold]}

- rule: the caption says what the picked link is now
  preset: favorite-color
  pause: reads
  steps:
    - {keys: l, shows: [The link between oslo and lima takes 2 s. Press a replica's number]}
    - {keys: '+', shows: [The link between oslo and lima now takes 4 s.]}
    - {keys: o, shows: [cut one way. Nothing from oslo reaches lima. The other direction works.]}
    - {keys: o, shows: [cut one way. Nothing from lima reaches oslo.]}
    - {keys: Right x, shows: [oslo and tokyo is cut. No message crosses it. One other link is cut too.]}
    - {keys: x, shows: [oslo and tokyo is no longer cut. One other link is cut.]}
    - {keys: x Esc P, shows: [The two links are no longer cut.]}

- rule: a write without a quorum counts down and is not said to conflict
  preset: favorite-color
  steps:
    - keys: K Right Right Esc K Down Down Enter "quorum" Enter Down Enter "quorum" Enter Esc 1 p 2 p
      shows: [Only the side with three replicas can acknowledge a write.]
    - {keys: 1 w (5 s), shows: [●●○, and oslo can reach only 2., It times out in 10 s.]}
    - {keys: 3 w (9 s), shows: [but Ann got no answer yet for green., 1 s], lacks: [TIMEOUT]}
    - {keys: (1 s), matches: [green +TIMEOUT]}

- rule: repeated changes are one event and end the advice to partition
  preset: favorite-color
  steps:
    - {keys: ': "write level" Enter Right Down Right Esc 1 l 2 + + - - Esc w (8 s)', lacks: [Press p]}
    - {keys: Tab Tab, shows: [became 2 s (4 changes), oslo  QUORUM]}

- rule: a heal names the minority whose write was discarded
  preset: favorite-color
  steps:
    - keys: 'K Enter "5" Enter Esc : "primary" Enter : "failover" Enter : "write waits for" Enter Right Right Esc 1 p 2 p 1 w (21 s) 3 w (4 s) P (12 s)'
      shows: ["oslo and lima were the minority, and Ann's write there was discarded."]

- rule: a caption with room has the whole value
  preset: favorite-color
  steps:
    - {keys: W "ten seconds key=answer" Enter (30 s) r, shows: [read answer=ten seconds]}

- rule: the caption says why an old value is not stale
  preset: favorite-color
  steps:
    - keys: K Down Down Right Right Esc w (1 s) i 3 r
      shows: ['That is not stale, as', write is unacknowledged.]
    - anew: true
      keys: K Down Down Right Right Esc 3 p 1 w (16 s) 3 r
      shows: ['That is not stale, as', write is unacknowledged.]
    - {anew: true, keys: 3 p w (1 s) 1 w P (4 s) 3 r, shows: ['That is not stale, as', write is lost.]}

- rule: a copy sets out at the heal
  preset: favorite-color
  steps:
    - {keys: 3 p 1 w (4 s) P (1 s), shows: [anti-entropy v2 ►, reaches tokyo in 1 s]}

- rule: the caption names a late copy that was ignored
  preset: favorite-color
  pause: reads
  steps:
    - {keys: 1 l 3 + + Esc 1 w (3 s) 2 w (13 s), shows: [tokyo ignored the older write]}

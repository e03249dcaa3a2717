- rule: when nothing has gone wrong, e tells what could have, above the details of the replica
  preset: favorite-color
  steps:
    - keys: ': "quorum" Enter w (5 s) 2 r (5 s) 3 r (7 s) e (1 s)'
      shows:
        - "Nothing went wrong in this run. With the same operations:"
        - "Not tried: late messages"
        - Enter show that run
        - Details of tokyo
      matches:
        - '^ +stale read +cannot happen, whichever messages are lost'
        - '^ ► read goes back +can happen, if 2 messages'
        - '^ +not linearizable +can happen'
    - {keys: Up Enter, shows: [► stale read, has found no such run], lacks: [Enter show that run]}
    - {keys: Down×3, shows: [► not linearizable], lacks: [seed 1]}
    - {keys: Down×9, shows: [► not linearizable, seed 1]}

- rule: a bad run is explained as any other, and one undo leaves it from any moment
  preset: favorite-color
  steps:
    - keys: ': "quorum" Enter w (5 s) 2 r (5 s) 3 r (7 s) e (1 s) Enter'
      shows: [WENT BACK, with message loss, u your run]
    - {keys: e (1 s), shows: [Why did Ann read, "to lima was dropped. So w"], lacks: [Nothing went wrong]}
    - {keys: 'Esc V "branch" Enter', shows: [two runs on one clock]}
    - keys: V , , , u
      shows: ["Undone: the run with message loss", Ann read  green]
      lacks: [WENT BACK, u your run]
    - {keys: e, shows: [Nothing went wrong, can happen], lacks: [searching]}

- rule: the answers follow the commands
  preset: favorite-color
  steps:
    - {keys: e, shows: [Nothing went wrong in this run., first write a value, Details of oslo], lacks: [same operations]}
    - {keys: w (15 s) e (1 s), shows: [lost write], lacks: [stale read]}
    - {keys: 2 r e (1 s), matches: ['► stale read +can happen, if 1 message']}

- rule: a typed question stops the clock and selects its row
  preset: favorite-color
  steps:
    - keys: 'w (15 s) 2 r : "can a write be lost" Enter (1 s)'
      shows: [AUTO-PAUSED, Nothing went wrong, ► lost write]
    - {keys: Esc, lacks: [PAUSED, lost write]}
    - {keys: ': "can a read go back" Enter', shows: [two reads by one client]}

- rule: a typed question is answered after an anomaly too
  preset: favorite-color
  steps:
    - keys: 'w (1 s) 2 r : "can it go wrong" Enter (1 s)'
      shows: ["With the same operations:", stale read has happened in this run]
      lacks: [Nothing went wrong]
    - {keys: Esc e, shows: [Why did Ann read], lacks: [same operations]}

- rule: a run that cannot be searched says why
  preset: lossy-network
  steps:
    - {keys: 'w : "can a write be lost" Enter', shows: [No other runs were tried], lacks: [same operations]}

- rule: a stream of a primary is attacked with a fault
  preset: favorite-color
  steps:
    - keys: ': "primary" Enter w (15 s) 2 r : "can a read be stale" Enter (1 s) Enter'
      shows: [STALE]
      matches: ['with a (partition|crash)']

- rule: the verdicts speak of this run, and lead to the question
  preset: favorite-color
  steps:
    - {keys: w (15 s) 2 r e e, shows: [Verdicts on this run only, ":what could go wrong"]}
    - {keys: '"stale reads"', shows: [✓ no stale reads], lacks: [holds stale]}
    - {keys: Enter (1 s), shows: [► stale read can happen]}
    - {anew: true, keys: 'w (1 s) 2 r e e "stale reads"', shows: [✗ found stale reads]}

- rule: the lesson on quorums asks whether a read can go back, and then goes on
  preset: lesson-quorum
  steps:
    - {until: can a read go back, shows: [3 copies]}
    - {keys: 'r : "can a read go back" Enter (1 s)', shows: [► read goes back can happen]}
    - {keys: Enter, shows: [WENT BACK], lacks: [Will she always]}
    - {keys: u, shows: [Will she always], lacks: [WENT BACK]}
    - {keys: ': "can a read go back" Enter Enter n (10 s)', shows: [Quorums have a cost], lacks: [WENT BACK]}

- rule: an open question is not answered by a search
  preset: lesson-quorum
  steps:
    - {until: What will the savings be, shows: [3 copies]}
    - keys: 'Esc : "can a write be lost" Enter'
      shows: [could give the answer away]
      lacks: [same operations]

- rule: a setting that is changed after the operations applies to them in the other runs
  preset: favorite-color
  steps:
    - keys: ': "quorum" Enter w (5 s) 2 r (5 s) 3 r (7 s) : "read repair blocking" Enter : "can a read go back" Enter (1 s)'
      shows: [latest settings from the start]
      matches: ['► read goes back +cannot happen']
    - keys: 'Esc : "R=1" Enter : "can a read be stale" Enter (1 s) Enter'
      shows: [STALE, with message loss]

- rule: reads that overlap get no answer about going back
  preset: favorite-color
  steps:
    - keys: ': "quorum" Enter w (5 s) 2 r 3 r (9 s) : "can a read go back" Enter (1 s)'
      shows: [two reads by one client in turn]

- rule: where only an operator can fail over, that is tried too
  preset: "{cluster: {replication: primary}, data: {x: 0}}"
  steps:
    - keys: 'w (1 s) : "can a write be lost" Enter (1 s)'
      matches: ['► lost write +can happen, if . is promoted by hand']
    - {keys: Enter, shows: [with a failover]}

- rule: a question about one's own write is one about stale reads
  preset: favorite-color
  steps:
    - {keys: 'w (15 s) 2 r : "can I fail to read my own writes?" Enter (1 s)', shows: [► stale read]}

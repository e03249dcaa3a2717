- rule: the header names elections, and counts the primary among the replicas that a write waits for
  preset: favorite-color
  steps:
    - {keys: ': "raft" Enter', shows: [elected primary · write waits for 2 of 3]}
    - {keys: ': "traffic heavy" Enter : "loss" Enter Right Esc', shows: [· …], lacks: [more]}

- rule: discarded entries do not read as copies of the last one, and the row keeps the faults
  preset: favorite-color
  pause: reads
  steps:
    - keys: ': "primary" Enter w p 2 : "promote" Enter w (4 s) 1 w P (10 s)'
      shows: [2 discarded, oslo cut off › lima promoted › 2 writes › healed]

- rule: the row of past commands counts requests before it drops a fault
  preset: favorite-color
  pause: reads
  steps:
    - {keys: 1 p 2 p p w 1 w 3 w P (8 s), shows: [partition oslo|lima|tokyo › 2 writes › Cleo wrote lilac]}
    - {anew: true, keys: p w×20, matches: ['oslo cut off › \d+ writes']}
    - {anew: true, keys: ': "quorum" Enter 2 c w (7 s) 3 c 1 r (5 s)', shows: [lima crashed › 1 failed write]}

- rule: a cut wire has no arrowhead, and each piece of a banner says what its replica did
  preset: favorite-color
  pause: reads
  steps:
    - {keys: ': "raft" Enter l 2 o Esc w (1 s)', shows: [◄ one way, confirmed too], matches: ['× +▲']}

- rule: the header names the key that the lifelines draw
  preset: favorite-color
  pause: reads
  steps:
    - {keys: p W "big key=size" Enter 2 w a w P (8 s) Tab, shows: [size is nothing], matches: ['\A Favorite color +size']}

- rule: the counter on a disk does not read as a fraction
  preset: favorite-color
  pause: reads
  steps:
    - {keys: ': "counter" Enter p w w 2 w (4 s) 3 c P (8 s)', shows: [on disk], lacks: [1 1/3]}

- rule: a lost write is shown with its cause within eighty columns
  preset: presets/colour.yaml
  steps:
    - keys: 2 p w 1 w (3 s) P g (10 s)
      shows: [LOST, its timestamp was 1 ms later., that acknowledged write is lost]

- rule: read repair is not overtaken however long the lecturer talks
  preset: favorite-color
  steps:
    - {keys: ': "read repair" Enter', shows: [Read repair is now async. Anti-entropy is now off.]}
    - keys: ': "read all" Enter w d Down x Esc (40 s)'
      shows: ['Press r to let a read repair tokyo, or it stays behind.']
    - {keys: r (12 s), shows: [read repair has updated]}

- rule: the caption announces a handoff and names the replica that stays behind
  preset: favorite-color
  steps:
    - {keys: ': "hints" Enter 3 c 1 w (5 s) 3 C', shows: [A hint reaches tokyo in]}
    - anew: true
      keys: ': "anti-entropy off" Enter w d Down x Esc (4 s)'
      shows: ['Press 3, then f to repair tokyo, or it stays behind.']

- rule: only a missed stale read gets the advice to hold the clock
  preset: favorite-color
  pause: reads
  steps:
    - {keys: w (4 s) 2 r, shows: [lima had caught up. Press Space before w to hold the clock.]}
    - anew: true
      keys: w 2 r Space (4 s) 1 w (3 s) 2 r
      shows: [lima had caught up. Press Space before w to hold the clock.]
    - {anew: true, keys: 2 w (4 s) r, lacks: [lima had caught up. Press Space before w to hold the clock.]}
    - anew: true
      keys: w 2 r Space (4 s) r
      lacks: [lima had caught up. Press Space before w to hold the clock.]
    - anew: true
      keys: 2 p 1 w (4 s) P (4 s) 2 r
      lacks: [lima had caught up. Press Space before w to hold the clock.]

- rule: no advice asks for a write that is under way
  preset: favorite-color
  steps:
    - {keys: K Down Down Enter "quorum" Enter Down Enter "quorum" Enter Esc w, lacks: [Press]}

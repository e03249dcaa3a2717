- rule: without an anomaly the selected replica is explained
  preset: favorite-color
  pause: reads
  steps:
    - {keys: w (1 s) Space 3 e, shows: [Why does tokyo lack, tokyo will store  green v2]}
    - anew: true
      keys: 2 p w (1 s) 3 w Space e
      shows: [Why do the replicas disagree about, Last-write-wins keeps the later timestamp.]
    - {anew: true, keys: Space 2 e, shows: [Details of lima, fresh]}

- rule: a write that a failover lost is explained by the promotion
  preset: presets/monitored.yaml
  steps:
    - keys: p w (10 s) P (16 s) e
      shows: [promoted to primary in a failover, which its primary did not have]

- rule: a broken guarantee is explained although no read is stale
  preset: ../../../../tests/cases/causes/only-linearizability-is-broken.yaml
  steps:
    - {keys: n (2 s) e, shows: [Why did Cy read, Ben read  new v2, Cy read  old v1]}

- rule: a long story gives way to the result of the chosen fix
  preset: favorite-color
  steps:
    - {keys: w 2 r p (2 s) w (3 s) 3 w (3 s) P (7 s) e, shows: [A partition isolated]}
    - {keys: Down, shows: [were concurrent, "Result: Ann's write"]}

- rule: a lost write is explained however fast the keys come
  preset: favorite-color
  steps:
    - keys: 2 p w (1 s) 3 w P g e Space (20 s) Space
      shows:
        - PAUSED
        - Ann wrote  green v2  at lima with timestamp
        - Ben wrote  red v3  at tokyo with timestamp
        - Last-write-wins chose
        - Siblings
    - anew: true
      keys: (1 s) 2 p (1 s) w (2 s) 3 (1 s) w (5 s) P (1 s) g (20 s) e
      shows:
        - PAUSED
        - Ann wrote  green v2  at lima with timestamp
        - Ben wrote  red v3  at tokyo with timestamp
        - Last-write-wins chose
        - Siblings
    - anew: true
      keys: 2 p w (1 s) 3 w P g (20 s) 1 r e
      shows:
        - PAUSED
        - Ann wrote  green v2  at lima with timestamp
        - Ben wrote  red v3  at tokyo with timestamp
        - Last-write-wins chose
        - Siblings

- rule: an explanation has its third fix at every height from twenty rows
  preset: favorite-color
  steps:
    - {keys: w 2 r e (1 s) (resize 80x20), shows: [A session token]}
    - {keys: (resize 80x21), shows: [A session token]}
    - {keys: (resize 80x22), shows: [A session token]}
    - {keys: (resize 80x23), shows: [A session token]}
    - {keys: (resize 80x24), shows: [A session token]}
    - {keys: (resize 80x25), shows: [A session token]}
    - {keys: (resize 80x26), shows: [A session token]}

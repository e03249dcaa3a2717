- rule: a read that goes back is shown with the earlier read and the write
  preset: presets/primary.yaml
  pause: reads
  steps:
    - keys: 1 l 3 +×3 Esc 1 w (1 s) i 2 r 3 r
      shows: [Ann wrote  green, Ben read  green, then read  blue  WENT BACK, monotonic reads]

- rule: a chip on a shared wire names its destination
  preset: presets/primary.yaml
  pause: reads
  steps:
    - {keys: w (500 ms), shows: [v2 ► r2, v2 ► r3]}

- rule: a write that the new primary lacks is not shown as lag
  preset: presets/primary.yaml
  steps:
    - {keys: 'p w c 2 : "promote" Enter (3 s)', shows: [AT RISK, lacks v2], lacks: [1 behind]}

- rule: an answer moves into the past when its replica moves on
  preset: presets/colour.yaml
  steps:
    - {keys: w 2 r, shows: [read  blue  STALE]}
    - {keys: Space (3 s), lacks: [read  blue], matches: [read blue at lon STALE]}

- rule: a wall stands between the sides from the clients to the wires
  preset: presets/colour.yaml
  steps:
    - {keys: 2 p, shows: [PARTITION], matches: ['1 ams[^┃\n]*nyc.*┃.*lon', '(?s)(┃.*){13}']}

- rule: the line of a client keeps its verdict on small screens
  preset: favorite-color
  steps:
    - {keys: w 2 r (resize 40x28), shows: [STALE]}
    - {keys: (resize 60x18), shows: [STALE]}
    - {keys: (resize 80x24), shows: [STALE]}
    - {anew: true, keys: 2 p w 1 w P (12 s) (resize 40x28), shows: [LOST]}
    - {keys: (resize 60x18), shows: [LOST]}
    - {keys: (resize 80x24), shows: [LOST]}
    - {anew: true, keys: c w (resize 40x28), shows: [REFUSED]}
    - {keys: (resize 60x18), shows: [REFUSED]}
    - {keys: (resize 80x24), shows: [REFUSED]}
    - anew: true
      keys: K Down Down Enter "quorum" Enter Down Enter "quorum" Enter Esc p w (16 s) (resize 40x28)
      shows: [TIMEOUT]
    - {keys: (resize 60x18), shows: [TIMEOUT]}
    - {keys: (resize 80x24), shows: [TIMEOUT]}
    - anew: true
      keys: K Down Down Enter "quorum" Enter Down Enter "quorum" Enter Esc p w (resize 40x28)
      matches: [●○|1 of 2]
    - {keys: (resize 60x18), matches: [●○|1 of 2]}
    - {keys: (resize 80x24), matches: [●○|1 of 2]}

- rule: a grid names its primary
  preset: redis-failover
  steps:
    - {keys: K Enter "25" Enter Esc, shows: [PRIMARY redis1]}

- rule: a selected primary keeps its role on a narrow card
  preset: redis-failover
  pause: reads
  steps:
    - {keys: K Right Right Esc 1, shows: [PRIM]}

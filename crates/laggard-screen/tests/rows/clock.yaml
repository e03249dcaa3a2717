- rule: a fault that prevents agreement ends g and leaves the clock running
  preset: presets/colour.yaml
  set: ['cluster.replicas=[ams, lon, nyc, n4, n5]']
  steps:
    - {keys: w g p, shows: [will not agree by themselves, running]}

- rule: an idle clock says so
  preset: favorite-color
  pause: reads
  steps:
    - {matches: ['\A *Favorite +color +key: +color +laggard.* +clock +idle$']}
    - {keys: ': "add-replica" Enter', matches: ['\A.* running ']}
    - {keys: (40 s), matches: ['\A *Favorite +color +key: +color +clock +idle$']}
    - {keys: w, matches: ['\A *Favorite +color +key: +color +running +40\.0 +s$']}

- rule: the clock is ready before the first key
  preset: favorite-color
  steps:
    - {matches: ['\A *Favorite +color +key: +color +laggard.* +ready$']}

- rule: the first write travels, and the clock waits just before it lands
  preset: favorite-color
  steps:
    - {keys: w (1 s), shows: [running, 'Press 2, then r'], lacks: [PAUSED, The clock waits]}
    - {keys: (3 s), shows: [PAUSED before lima · 8 s 1.8 s, The clock waits 8 s, reaches lima in 200 ms]}
    - {keys: (resize 60x18), shows: [Favorite color, PAUSED before lima]}
    - {keys: (resize 40x28), shows: [PAUSED for], lacks: [PAUSED before]}
    - {keys: (resize 80x24) 2 r, shows: [STALE, AUTO-PAUSED]}

- rule: the first write waits at the same time at any speed, and after the user's own pause
  preset: favorite-color
  steps:
    - {keys: ': "faster" Enter w (3 s)', matches: ['\A.*PAUSED before lima.* 1\.8 s$']}
    - {anew: true, keys: w (1 s) Space (20 s) Space (3 s), matches: ['\A.*PAUSED before lima.* 1\.8 s$']}

- rule: a fresh read during the flight of the first write leaves its pause in place
  preset: favorite-color
  steps:
    - {keys: w (1 s) r (3 s), shows: [PAUSED before lima]}

- rule: a stale read, a fault, a second write or a step back takes the place of the first write's pause
  preset: favorite-color
  steps:
    - {keys: w (1 s) 2 r, shows: [STALE, AUTO-PAUSED]}
    - {keys: Space (4 s), lacks: [PAUSED]}
    - {anew: true, keys: w (1 s) 3 c (4 s), lacks: [PAUSED]}
    - {anew: true, keys: w (1 s) w (4 s), lacks: [PAUSED]}
    - {anew: true, keys: 'w (1 s) , Space (4 s)', lacks: [PAUSED]}

- rule: a read of an index is stale however long the user talks
  preset: dynamodb-index
  steps:
    - {keys: (1 s) w (1 s) 4 (1 s) r (1 s), shows: [STALE, AUTO-PAUSED]}
    - {anew: true, keys: (8 s) w (8 s) 4 (8 s) r (1 s), shows: [STALE, AUTO-PAUSED]}

- rule: a read of another cache is stale however long the user talks
  preset: cache-per-process
  steps:
    - {keys: (1 s) r (1 s) i (1 s) r (1 s) i (1 s) w (1 s) i (1 s) r (1 s), shows: [STALE, AUTO-PAUSED]}
    - anew: true
      keys: (8 s) r (8 s) i (8 s) r (8 s) i (8 s) w (8 s) i (8 s) r (1 s)
      shows: [STALE, AUTO-PAUSED]

- rule: the caption names the hold after a typed value too
  preset: favorite-color
  steps:
    - {keys: W "10" Enter (3 s), shows: [The clock waits]}

- rule: every pause that the user did not ask for ends with a write or a fault
  preset: favorite-color
  steps:
    - {keys: w (2 s), matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: w (2 s), matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}
    - {anew: true, keys: w 2 r, matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: w 2 r, matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}
    - {anew: true, keys: w 2 r Space e, matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: w 2 r Space e, matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}
    - {anew: true, keys: w Tab Enter, matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: w Tab Enter, matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}
    - {anew: true, keys: n n (2 s), matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: n n (2 s), matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}
    - {anew: true, keys: n n (2 s) n (2 s) N, matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: n n (2 s) n (2 s) N, matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}
    - {anew: true, keys: 'w (1 s) : "to-latest" Enter', matches: [\A.*PAUSED]}
    - {keys: w, matches: ['\A.* running ']}
    - {anew: true, keys: 'w (1 s) : "to-latest" Enter', matches: [\A.*PAUSED]}
    - {keys: p, matches: ['\A.* running ']}

- rule: every kind of fault and its end starts the clock again
  preset: favorite-color
  steps:
    - {keys: 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: c, matches: ['\A.* running ']}
    - {anew: true, keys: 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: z, matches: ['\A.* running ']}
    - {anew: true, keys: 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: d Enter Enter, matches: ['\A.* running ']}
    - {anew: true, keys: 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: d h Esc, matches: ['\A.* running ']}
    - {anew: true, keys: 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: ': "skew-clock" Enter "+2s" Enter', matches: ['\A.* running ']}
    - {anew: true, keys: 3 p 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: P, matches: ['\A.* running ']}
    - {anew: true, keys: 3 c 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: 3 C, matches: ['\A.* running ']}
    - {anew: true, keys: 3 z 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: 3 C, matches: ['\A.* running ']}
    - {anew: true, keys: 3 z 1 w 2 r, shows: [AUTO-PAUSED]}
    - {keys: 3 z, matches: ['\A.* running ']}

- rule: the caption says that the clock runs until converged
  preset: presets/colour.yaml
  steps:
    - {keys: Space w 2 r . g, shows: [Running until all replicas agree]}

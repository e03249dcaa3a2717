- rule: the first screen names the program at every size, and the first action removes the name
  preset: favorite-color
  steps:
    - {keys: (resize 40x28), counts: {laggard: 1}}
    - {keys: (resize 60x18), counts: {laggard: 1}}
    - {keys: (resize 80x24), counts: {"laggard · eventual consistency, live": 1}}
    - {keys: (resize 120x36), counts: {"laggard · eventual consistency, live": 1}}
    - {keys: (resize 200x50), counts: {"laggard · eventual consistency, live": 1}}
    - {keys: w, lacks: [laggard, lose a write]}

- rule: the offer to read an old value is true
  preset: favorite-color
  steps:
    - {keys: (resize 120x36), shows: [w 2 r read an old value]}
    - {keys: w (9 s) 2 r, shows: [read your writes]}

- rule: the offer to lose a write is true
  preset: favorite-color
  steps:
    - {keys: (resize 120x36), shows: [p w 2 w P lose a write, K settings]}
    - {keys: p w 2 w P (9 s), shows: [lost]}

- rule: another preset shows its about, and promises no outcome
  preset: |
    about: Two kitchens share one shopping list.
    data: {list: milk}
  steps:
    - keys: (resize 120x36)
      counts: {Two kitchens share one shopping list.: 1}
      shows: ["write here, read there"]
      lacks: [old value, watch this example]

- rule: a window of 160 columns has the diagram beside the cards, and a click on it opens the Timeline
  preset: favorite-color
  steps:
    - {keys: (resize 159x45) p w 2 w, counts: {Ben writes red: 0}}
    - {keys: (resize 160x45), shows: [Ben writes red, version 3]}
    - {keys: "(click 130,8)", shows: [choose a row]}

- rule: the keys that end faults fit 80 columns beside the key that explains
  preset: favorite-color
  steps:
    - {keys: p w 2 w, shows: [c crash P heal e why?]}
    - {keys: 3 c, shows: [c crash P heal C restart]}
    - {keys: Tab, shows: [P heal C restart]}
    - {keys: P C, lacks: [P heal, C restart]}
    - {keys: z, shows: [C thaw]}

- rule: the row of keys grows with the window, which also shows the tabs
  preset: favorite-color
  steps:
    - {lacks: [u undo, Metrics]}
    - {keys: (resize 160x45), shows: ["u undo K settings : actions q quit", Replicas Timeline Events Metrics]}

- rule: the ways to the examples and to the course lead there
  preset: favorite-color
  steps:
    - {keys: (resize 120x36), shows: [":examples more examples", ":course the lessons"]}
    - {keys: ': "examples" Enter', shows: ["Presets: Enter replaces"]}
    - {keys: 'Esc : "course" Enter', shows: ["► Why keep replicas?"]}

- rule: a list that acts on the cluster leaves the cards in sight
  preset: presets/colour.yaml
  pause: reads
  steps:
    - {keys: w (1 s) d, matches: ['version 2(.*\n)+.*► ']}
    - {anew: true, keys: w (1 s) d Enter, matches: ['version 2(.*\n)+.*► ']}
    - {anew: true, keys: 'w (1 s) :', matches: ['version 2(.*\n)+.*► ']}

- rule: a long line scrolls with its cursor
  preset: presets/colour.yaml
  pause: reads
  steps:
    - keys: W "千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代" "千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代千代" E N D
      matches: [END$]

- rule: an invalid line says what to try and stays
  preset: presets/colour.yaml
  pause: reads
  steps:
    - {keys: (resize 100x24) W Enter, shows: [For example green, Enter accept]}
    - anew: true
      keys: (resize 100x24) W "green level=seven" Enter
      shows: ['levels are one, two', Enter accept]
    - anew: true
      keys: (resize 100x24) W "green level=9" Enter
      shows: [needs 9 replicas; N is 3, Enter accept]
    - anew: true
      keys: (resize 100x24) W "green by=eve" Enter
      shows: [no client eve; there are you, Enter accept]
    - anew: true
      keys: (resize 100x24) W "green at=mars" Enter
      shows: ['no replica mars; there are ams, lon, nyc', Enter accept]
    - anew: true
      keys: '(resize 100x24) : "read-typed" Enter "key=nothing" Enter'
      shows: [no key nothing yet; W writes one, Enter accept]
    - anew: true
      keys: '(resize 100x24) : "read-typed" Enter "green" Enter'
      shows: [not green, Enter accept]
    - anew: true
      keys: '(resize 100x24) : "skew-clock" Enter "soon" Enter'
      shows: [for example +2s, Enter accept]
    - anew: true
      keys: '(resize 100x24) : "loss" Enter Enter "x" Enter'
      shows: [such as `5%`, Enter accept]
    - anew: true
      keys: '(resize 100x24) : "loss" Enter Enter "1" Enter'
      shows: [write `100%` or `1%`, Enter accept]
    - anew: true
      keys: '(resize 100x24) : "latency" Enter Enter "soon" Enter'
      shows: [for example 80ms, Enter accept]

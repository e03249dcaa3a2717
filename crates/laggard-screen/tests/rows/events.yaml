- rule: each row shows the level and the verdict of its operation
  preset: presets/colour.yaml
  pause: reads
  steps:
    - keys: w (1 s) 2 r Tab Tab
      matches:
        - write  green v2.*ONE.*visible
        - ' 1 s.*read  blue v1.*lon.*ONE.*STALE, breaks read your writes'

- rule: a lost write is marked on the write and a refused one says why
  preset: presets/colour.yaml
  steps:
    - {keys: 2 p w 1 w (3 s) P g (10 s) Tab Tab, matches: [v2.*LOST]}
    - anew: true
      keys: ': "write level" Enter Right Right Esc 2 c 3 c 1 w Tab Tab (resize 120x36)'
      shows: ['REFUSED: too few replicas']

- rule: a pending operation differs from one with an unknown outcome
  preset: presets/colour.yaml
  set: [leaderless.anti_entropy=off, 'leaderless.hints={replay_every: 3s}', leaderless.timeout=2s]
  steps:
    - {keys: ': "write level" Enter Right Right Esc 1 p w Tab Tab', shows: [waiting]}
    - {keys: (3 s), shows: [TIMEOUT 1/3]}

- rule: on a wide screen intervals are bars, and faults are marks among them
  preset: presets/colour.yaml
  steps:
    - keys: ': "write level" Enter Right Right Esc w (1 s) 2 p 3 c (3 s) Tab Tab (resize 107x36)'
      lacks: [├]
    - {keys: (resize 110x36), matches: [verdict.*0 s, A partition.*×$, 'verdict(.*\n)+.*s .*[├►]']}

- rule: each write says what became of it
  preset: presets/colour.yaml
  pause: reads
  steps:
    - {keys: 2 p w 1 w (3 s) P (9 s) Tab Tab, shows: ['LOST: overwritten', visible]}
    - {anew: true, keys: '1 p w (2 s) Tab Tab / "kind:write" Enter', shows: [stranded]}
    - {keys: Enter, shows: ['Stranded: few replicas or none show it']}
    - {anew: true, keys: w (4 s) 1 w (5 s) Tab Tab, shows: [superseded]}

- rule: a long series of routine events is folded until Enter is pressed
  preset: presets/colour.yaml
  set: ['cluster.replicas=[ams, lon, nyc, n4, n5, n6]']
  pause: reads
  steps:
    - {keys: w (3 s) Tab Tab, shows: [5 events of single copies]}
    - {keys: Enter, counts: {' stored ': 5}}
    - {keys: Esc, shows: [5 events of single copies]}

- rule: the columns grow for long levels
  preset: cosmos-levels
  pause: reads
  steps:
    - {keys: r (1 s) r (1 s) Tab Tab (resize 200x50), shows: [' read '], lacks: […]}

- rule: the columns grow for long values
  preset: user-profile
  pause: reads
  steps:
    - {keys: r (1 s) r (1 s) Tab Tab (resize 200x50), shows: [' read '], lacks: […]}

- rule: the columns grow for long names of caches
  preset: |
    title: A shop
    cache: {instances: [first-web-server, second-web-server]}
    clients: [{name: ann, cache: first-web-server}]
    data: {price: 10}
  pause: reads
  steps:
    - {keys: r (1 s) r (1 s) Tab Tab (resize 200x50), shows: [' read '], lacks: […]}

- rule: events stand between the operations and no operation is listed twice
  preset: presets/colour.yaml
  steps:
    - keys: 3 p w (3 s) P 2 r Tab Tab
      lacks: [wrote]
      matches: ['A partition(.*\n)+.*write  green v2(.*\n)+.*healed(.*\n)+.*read  ']
    - {keys: Up Enter, shows: ['At 3 s: The partition that', 'Caused by: P']}
    - {keys: Enter, matches: ['\A.* past ']}

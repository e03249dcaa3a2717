- rule: the details name what is kept for whom
  preset: presets/colour.yaml
  set: [leaderless.anti_entropy=off, 'leaderless.hints={replay_every: 3s}']
  steps:
    - {keys: 3 c 1 w (3 s) Enter, shows: ['hints     1 for nyc: v2']}

- rule: the details tell a session and its token
  preset: presets/crowded.yaml
  pause: reads
  steps:
    - keys: 'w : "read your writes" Enter Enter (resize 120x36)'
      shows: ['Alice: guaranteed read your', token     v2]

- rule: a frozen replica keeps its connection and one that is down has none
  preset: presets/monitored.yaml
  steps:
    - {keys: 2 z 3 c (3 s) 2 Enter (resize 120x36), shows: [link      up]}
    - {keys: '3', shows: [link      down]}

- rule: the details say that each region of a global table takes writes
  preset: dynamodb-global
  set: ['script=[]']
  pause: reads
  steps:
    - {keys: 1 Enter (resize 200x55), shows: [takes writes and ships them]}

- rule: the details say that a cluster with consensus keeps one log
  preset: lesson-consensus
  set: ['script=[]']
  steps:
    - {keys: 1 Enter (resize 200x55), shows: [keeps one log]}

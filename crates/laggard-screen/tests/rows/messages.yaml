- rule: messages to different replicas look different in the list
  preset: presets/colour.yaml
  set: ['cluster.replicas=[redis1, redis2, redis3]']
  steps:
    - {keys: w d, shows: ['redis1→redis2 ', 'redis1→redis3 ']}

- rule: a held message never arrives and the screen says why
  preset: presets/colour.yaml
  set: [leaderless.anti_entropy=off]
  pause: reads
  steps:
    - {keys: w (500 ms) d / "ams→lon" Enter "hold" Enter Esc, shows: [green v2 ► ┃]}
    - {keys: (20 s), matches: [version 2 .*version 1 .*version 2]}
    - {keys: 2 Space e, shows: [to lon was held in the network, deliver the message]}

- rule: no arrival is promised for a held message
  preset: presets/colour.yaml
  set: [leaderless.anti_entropy=off]
  pause: reads
  steps:
    - keys: w (500 ms) d / "ams→lon" Enter "hold" Enter Esc
      shows: [You are holding the message to lon]
      lacks: [reaches lon]
    - {keys: (6 s), shows: [You are holding the message to lon], lacks: [reaches lon]}
    - {keys: g, shows: ['what helps: deliver the message']}

- rule: the advice is to let a held message go
  preset: presets/colour.yaml
  set: [leaderless.anti_entropy=off]
  pause: reads
  steps:
    - keys: w (500 ms) d / "ams→lon" Enter "hold" Enter Esc (6 s)
      shows: [Press d to deliver the message you are holding]

- rule: the list of messages says what each would do
  preset: presets/colour.yaml
  steps:
    - {keys: w d (resize 120x36), shows: [blue becomes green]}

- rule: a repair by hand brings what a replica missed
  preset: presets/colour.yaml
  set: [leaderless.anti_entropy=off]
  steps:
    - {keys: 3 p 1 w (3 s) P (2 s), matches: [version 2 .*version 2 .*version 1]}
    - {keys: f (5 s), matches: [version 2 .*version 2 .*version 2]}

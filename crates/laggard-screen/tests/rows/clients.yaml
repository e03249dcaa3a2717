- rule: a client of the traffic has the side of its home
  preset: favorite-color
  steps:
    - {keys: ': "traffic" Enter Space 1 p 3', shows: ['Ann is behind the wall, so Ben acts here.']}

- rule: a client of a preset's own traffic has the side of its home
  preset: cap
  steps:
    - {keys: Space 1 p 3, shows: ['Ann is behind the wall, so Ben acts here.']}

- rule: a client that has acted across the wall from its home stays there when traffic begins
  preset: favorite-color
  steps:
    - {keys: '3 p w : "traffic light" Enter 1', shows: ['Ann is behind the wall, so']}

- rule: a lost request writes nothing
  preset: |
    title: A colour
    cluster:
      replicas: [ams, lon, nyc]
      replication: {leaderless: {timeout: 2s}}
    network: {latency: 100ms}
    clients: [{name: ann, at: ams}]
    data: {colour: blue}
  steps:
    - {keys: d Down Enter w, shows: [× request lost, 'did not reach ams, so nothing was written.']}

- rule: a retry that meets its first attempt stays in the caption
  preset: |
    title: A claim
    system: redis
    cluster: {replicas: 1}
    clients: [{name: ann, timeout: 1s, on_timeout: retry}]
    script: [freeze: a, write: {key: claim, value: mine, if_absent: true}, {thaw: a, after: 1500ms}]
  steps:
    - {keys: n (2 s), shows: ['took effect, but its retry was refused.']}

- rule: a retry that reads back its first attempt stays in the caption
  preset: |
    title: A claim
    system: redis
    cluster: {replicas: 1}
    clients: [{name: ann, timeout: 1s, on_timeout: retry_and_read_back}]
    script: [freeze: a, write: {key: claim, value: mine, if_absent: true}, {thaw: a, after: 1500ms}]
  steps:
    - {keys: n (2 s), shows: [It found its own write]}

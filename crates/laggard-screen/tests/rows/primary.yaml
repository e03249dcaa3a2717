- rule: the caption names the primary that saved a forwarded write
  preset: favorite-color
  steps:
    - keys: ': "primary" Enter 3 c 2 w (4 s)'
      shows: ['Ann saved green at oslo, to which lima passed it on.']

- rule: a timeout at a primary counts the followers that answered
  preset: favorite-color
  steps:
    - keys: ': "primary" Enter : "synchronous" Enter 3 p 1 w (16 s)'
      shows: [oslo got only 2 of 3 replies in time]

- rule: the menu of promotions names only commands that are safe under Sentinel
  preset: redis-failover
  pause: reads
  steps:
    - keys: '2 : "promote" Enter'
      shows: [(SENTINEL FAILOVER name), SENTINEL FAILOVER name COORDINATED]
      lacks: [REPLICAOF]

- rule: the menu of promotions names no command if the preset names no system
  preset: |
    {title: T, cluster: {replication: {primary: {failover: {after: 3s}}}}}
  pause: reads
  steps:
    - {keys: '2 : "promote" Enter', shows: [handed over], lacks: [FAILOVER]}

- rule: a write to a MongoDB primary that is cut off counts down to its timeout
  preset: |
    title: A primary without a majority
    system: mongodb
    cluster: {replicas: [a, b, c], replication: {primary: {timeout: 3s}}}
    data: {x: old}
  steps:
    - {keys: p w, shows: [It times out in 3 s.]}

- rule: a primary that has stepped down still counts the follower on its side
  preset: favorite-color
  steps:
    - keys: K Right Right Down Right Down Right Right Down Right Esc 1 p 2 p 1 w (21 s)
      shows: [2 of 3 confirmed, '3 of 5: a majority']

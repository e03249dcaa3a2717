- rule: a cluster in which all replicas hold all keys has no ring
  preset: presets/ring.yaml
  set: [leaderless.n=3]
  pause: reads
  steps:
    - {lacks: ['ring ', ●]}

- rule: a joining replica takes writes but no reads until it has the old keys
  preset: presets/ring.yaml
  steps:
    - keys: 'a a 3 : "add-replica" Enter w (1 s)'
      shows:
        - write waits for 2 + 1
        - "Ann's write: 3 confirmed"
        - JOINING
        - hands over
        - no reads yet
        - old keys
        - ams → rome   the copy begins in 1 s
    - {keys: (1050 ms), shows: [old keys ►, 0 of 1 key]}
    - {keys: (200 ms), shows: [━━━━ 1 of 1 key]}
    - {keys: (1 s), shows: [old copy], lacks: [+ 1, JOINING, hands over, no reads, old keys]}
    - {keys: ': "cleanup" Enter', lacks: [old copy]}

- rule: a Cassandra node without its disk is to be replaced and not restarted
  preset: presets/ring.yaml
  set: [system=cassandra]
  steps:
    - {keys: 2 c, shows: [restart ber]}
    - {keys: ': "destroy" Enter (5 s)', shows: [':replace-replica'], lacks: [restart ber]}

- rule: a removed Redis replica is drawn as a server on its own
  preset: |
    {title: Alone, system: redis, data: {x: 1}}
  steps:
    - {keys: '3 : "remove-replica" Enter w r', shows: [HAS LEFT, on its own], lacks: [old copy]}

- rule: a joining standby is not called down
  preset: |
    {title: A standby, system: postgres, data: {x: 1}}
  steps:
    - {keys: 'Space : "add-replica" Enter 4 r', shows: [is still joining], lacks: [is down]}

- rule: a delivered fill leaves the cache behind and the next read is a stale hit
  preset: presets/shop.yaml
  steps:
    - keys: i r (2 s) d / "fill" Enter "hold" Enter i W "12" Enter (2 s) d / "fill" Enter "deliver" Enter (1 s) r (1 s)
      shows:
        - 1 behind
        - 6 hit  10 v1
        - read  10  STALE
        - Ann read 10 from the cache. This breaks "read your writes".
        - The cache serves the old 10 until the next write
        - e why?
      lacks: [converged]

- rule: a lease is shown until a delete ends it and its fill is refused
  preset: presets/shop.yaml
  set: [cache.fill=lease]
  steps:
    - {keys: i r (1 s), shows: ['lease: Ben', '1 miss, gets lease', · lease ·]}
    - anew: true
      keys: i r (2 s) d / "fill" Enter "hold" Enter i W "12" Enter (2 s) d / "fill" Enter "deliver" Enter (1 s)
      shows: ['4 delete, ends lease', refused, empty, no lease]
      lacks: ['lease: Ben']

- rule: a dropped delete is marked and a delayed one comes later
  preset: presets/shop.yaml
  steps:
    - {keys: r (3 s) W "12" Enter d / "delete" Enter "drop" Enter, shows: [5 delete lost, ×, 1 behind]}
    - anew: true
      keys: r (3 s) W "12" Enter d / "delete" Enter "delay" Enter (1 s)
      shows: [5 delete delayed, version 1]
    - {keys: (1 s), shows: [empty, deleted]}

- rule: a step names its replica if no wire can reach it
  preset: presets/shop.yaml
  set: ['cluster={replicas: 40, replication: {leaderless: {n: 40}}}']
  pause: reads
  steps:
    - {keys: 9 r (3 s), shows: [2 load at n9]}

- rule: the set of an overtaken writer keeps its name
  preset: presets/shop.yaml
  set: [cache.on_write=set]
  steps:
    - keys: W "12" Enter d / "set" Enter "hold" Enter i W "15" Enter (1 s) d / "set" Enter "deliver" Enter (1 s)
      shows: [Ben wrote, 2 set  15 v3, '3 Ann: set  12 v2', 1 behind]

- rule: an entry counts down and expires
  preset: presets/shop.yaml
  set: [cache.ttl=5s]
  pause: reads
  steps:
    - {shows: [Press r to read through the cache]}
    - {keys: r (4 s), shows: [TTL 5 s, expires in 4 s, Reads get 10 without]}
    - {keys: (4 s), shows: [empty, expired, The cached 10 has expired.]}

- rule: the caption does not stop at converged replicas while the cache is behind
  preset: |
    title: A shop
    system: postgres
    cluster: {replicas: [db1, db2], replication: {postgres: {apply: 10s}}}
    network: {latency: 1ms}
    cache: {latency: 1s, fill: lease}
    clients: [{name: ann, timeout: 1min}, {name: ben, timeout: 1min}]
    data: {price: 10}
  steps:
    - keys: 1 W "12" Enter (1 s) 2 i r (2 s) Space (10 s)
      shows: ['The replicas agree, but the cache differs.']

- rule: the table of operations says that the cache answered
  preset: presets/shop.yaml
  pause: reads
  steps:
    - keys: r (3 s) r (1 s) Tab Tab
      counts: {read  10 v1: 2}
      matches: [read  10 v1 +db +ONE +fresh(.*\n)+.*read  10 v1 +cache]

- rule: a step names its replica if the ring is in the way of its wire
  preset: |
    title: A ring
    cluster: {replicas: 4, replication: {leaderless: {n: 2}}}
    cache: {}
    data: {v: 1, w: 1, x: 1, y: 1, z: 1}
  pause: reads
  steps:
    - {keys: 3 w (2 s), shows: ['ring ', commit at c]}

- rule: a strong read of DynamoDB is passed on
  preset: |
    title: A shop
    system: dynamodb
    cache: {latency: 1s}
    clients: [{name: ann, timeout: 1min}, {name: ben, timeout: 1min}]
    data: {price: 10}
    script: [{read: {by: ann, key: price, level: strong}}]
  steps:
    - {keys: n (1 s), shows: ['1 strong, passed on', passes Ann's strong read on]}

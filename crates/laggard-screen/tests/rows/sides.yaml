- rule: a replica in the middle that is cut off gets a wall, and the Timeline opens in the brief form
  preset: favorite-color
  steps:
    - keys: 2 p w 1 w (5 s) Tab
      shows: [1 oslo 3 tokyo 2 lima, lima cut off ┃, Ann writes green OK, green is blocked]

- rule: a new replica stands on its side of the wall
  preset: favorite-color
  steps:
    - {keys: '3 p : "add replica" Enter 1 w (5 s) Tab', shows: [oslo lima rome tokyo]}

- rule: the keys that build one partition are one event
  preset: favorite-color
  steps:
    - keys: ': "replicas 5" Enter 1 p 2 p 3 p p'
      shows: [partition oslo+lima|tokyo|rome+cairo]
      lacks: [cut off ›]
    - {keys: Tab, counts: {partition into 3 sides: 1}, lacks: [cut off]}
    - {keys: m, counts: {partition into 3 sides: 1}, lacks: [cut off]}

- rule: an earlier partition that needs another order names its sides
  preset: favorite-color
  steps:
    - keys: 3 p w P 2 p w Tab
      shows: [1 oslo 3 tokyo 2 lima, "partition: oslo lima | tokyo", lima cut off]

- rule: all writes of one conflict are shown together
  preset: favorite-color
  steps:
    - keys: ': "replicas 5" Enter 1 p 2 p 3 p p 1 w (300 ms) 3 w (300 ms) 5 w (4 s) P (16 s)'
      shows: ["Two acknowledged writes are lost: green and red.", ╭─► green v2, ┼─► red v3, ╰─► lilac v4]
      counts: {LOST: 4}
    - {keys: Tab, shows: [partition into 3 sides, Ann writes green, green LOST, red LOST], lacks: [1 LOST]}

- rule: two writes that a wrong clock loses are told in two rows
  preset: lab-6
  steps:
    - keys: p 2 p×2 1 w 2 w 3 w P (12 s)
      shows: ["lost: red and lilac. One lost to an earlier write, and the clock of oslo was 10 min ahead."]

- rule: a band has its verdict, and a label is whole
  preset: favorite-color
  steps:
    - keys: '(resize 60x18) : "replicas 5" Enter : "quorum" Enter 1 p 2 p 1 w (17 s)'
      shows: ["Ann's write of"]
      lacks: [WA, "Ann 's"]
      counts: {TIMEOUT: 3}

- rule: an act is shown with its writes, or not at all
  preset: couchdb-notes
  steps:
    - keys: n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) n (9 s) Tab
      shows: [Deleting the winner, ↑ before]
      lacks: ["writes,", "… 2 writes", "… 1 write"]

- rule: the keys of one partition are one event although copies travel meanwhile
  preset: favorite-color
  steps:
    - keys: ': "replicas 5" Enter w 2 p (1 s) 3 p (1500 ms) 4 p p Tab'
      counts: {partition into 3 sides: 1}
      lacks: [cut off]

- rule: a loss has the timestamp of the write that its row names
  preset: favorite-color
  steps:
    - keys: ': "replicas 5" Enter 1 p 2 p p 3 p p 1 w (1 s) 2 w (1 s) 3 w (1 s) 4 w (4 s)'
      shows: [Four writes conflict in all. The latest timestamp will win.]
    - {keys: P (16 s) Tab (resize 120x40), shows: [stamp 1.0 s < 3.0 s]}

- rule: names and values that are cut still differ
  preset: |
    cluster: {replicas: [node-east-1, node-east-2, node-east-3, node-west-1, node-west-2, node-west-3]}
    data: {k: start}
  steps:
    - {keys: w Tab, shows: [ast-1, ast-2, est-3], lacks: [node-…]}

- rule: a request that begins at a cache takes its client to the side that it names
  preset: |
    system: mariadb
    cluster: {replicas: [a, b, c]}
    cache: {ttl: 2s}
    clients: [{name: ann, at: b, route: fixed}]
    data: {x: old}
  steps:
    - {keys: 3 r p Tab m, shows: [3 c Ann]}

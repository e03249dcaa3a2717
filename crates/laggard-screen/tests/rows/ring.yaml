- rule: the ring draws the key that moves first, and counts the key that it leaves out
  preset: |
    cluster: {replicas: [n1, n2, n3], replication: {leaderless: {n: 1}}}
    data: {k1: 1, k2: 1, k3: 1, k4: 1, k5: 1}
  steps:
    - {shows: [+1 key], lacks: [k5]}
    - {keys: ': "add-replica" Enter', shows: [+1 key k5, → n4 k1], counts: {stays: 3}}

- rule: the ring counts the keys that move and have no row, and keeps a row for the shown key
  preset: |
    cluster:
      replicas: [{name: a, tokens: [0]}, {name: b, tokens: [10]}]
      ring: {keys: {k1: 5, k2: 20, k3: 25, k4: 30, k5: 35, k6: 40}}
      replication: {leaderless: {n: 1}}
    data: {k1: 1, k2: 1, k3: 1, k4: 1, k5: 1, k6: 1}
  steps:
    - keys: ': "add-replica" Enter'
      shows: [tokens 0 10 55 0, '+2, 2 moving k2 20', a → c k1 5]
      counts: {stays: 1}

- rule: the ring of a token map has its numbers and skipped tokens, until the replicas are replaced
  preset: |
    cluster:
      replicas: [{name: a, tokens: [-40, 5]}, {name: b, tokens: [-25, -15]}]
      ring: {from: -50, to: 49, keys: {x: -30}}
    data: {x: 1}
  steps:
    - {shows: [tokens -40 -25 -15 5 -40 -50 to 49, x -30 ▲, ─·─, 'on b, a']}
    - {keys: ': "replicas 5" Enter', shows: [5 replicas], lacks: [tokens]}

- rule: a ring of ten tokens fits into 80 columns with its notes
  preset: |
    cluster:
      replicas:
        - {name: n1, tokens: [0, 20, 40, 60, 80]}
        - {name: n2, tokens: [10, 30, 50, 70, 90]}
      ring: {keys: {price: 45}}
      replication: {leaderless: {n: 1}}
    data: {price: 1}
  steps:
    - {shows: [tokens 0 10 20 30 40 50 60 70 80 90 0 0 to 99, on n2]}

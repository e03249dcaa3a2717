title: A new replica counts its increments apart from those of another replica's second disk
cluster: {replication: {leaderless: {n: 3}}}
data: {likes: {counter: 0}}
script:
  - destroy: a
  - restart: a
  - increment: {key: likes, at: a}
  - pause: 1s
  - add_replica: {name: d, bootstrap: false, before: c}
  - increment: {key: likes, at: d, amount: 10}
  - pause: 1s
  - repair: all
expect: [converged, {replica: d, key: likes, holds: 11}]

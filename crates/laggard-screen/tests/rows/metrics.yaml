- rule: the metrics count only writes that every replica has and say so
  preset: presets/colour.yaml
  pause: reads
  steps:
    - {keys: Tab×3, shows: [writes  0, reads   0]}
    - {keys: w (1 s) 2 r, shows: [1 write open, 0 fresh, 1 STALE]}
    - {keys: Space (3 s) r, shows: [median 2 s, slowest 2 s, 1 fresh, 1 STALE], lacks: [write open]}

- rule: the 99th percentile appears with the hundredth write
  preset: presets/colour.yaml
  steps:
    - {keys: w×99 (3 s) Tab×3 (resize 100x36), shows: [slowest 2 s]}
    - {keys: w (3 s), shows: [p99 2 s]}

- rule: a partition is not blamed for reads that were as stale before it
  preset: favorite-color
  steps:
    - {keys: ': "heavy" Enter (20 s) p Tab×3 (6 s)', shows: [Requests made in the partition (ONE)]}

- rule: the preset cap has its cards, its wall and both bands at every size
  preset: cap
  steps:
    - keys: '(2 s) : "quorum" Enter p (3 s) (resize 60x18)'
      shows: [oslo, ┃, NO QUORUM, Consistency, Availability]
    - {keys: (resize 40x28), shows: [oslo, ┃, NO QUORUM, Consistency, Availability]}
    - {keys: (resize 80x24), shows: [oslo, ┃, NO QUORUM, Consistency, Availability]}
    - {keys: (resize 120x36), shows: [oslo, ┃, NO QUORUM, Consistency, Availability]}
    - {keys: (resize 200x50), shows: [oslo, ┃, NO QUORUM, Consistency, Availability]}

- rule: the picture shows the attempts that the lesson speaks of, and who has stored their key
  preset: lesson-retries
  steps:
    - {keys: n (2 s), shows: [which is a retry, will retry after, TIMEOUT, answer lost]}
    - keys: n a Enter (3 s)
      shows: [looked like a new like, TWICE, TIMEOUT, retry +1]
      lacks: [has the key]
    - {keys: n (2 s), shows: [has a unique ID], counts: {has the key: 3}}
    - keys: n a Enter (3 s)
      shows: [knew the idempotency key, OK, "attempt 2, key known"]
      counts: {has the key: 3}
    - {keys: n (2 s), shows: [Only Amsterdam has], counts: {has the key: 1}}
    - {keys: a Enter (2 s), shows: [could not cross, PARTITION, "attempt 2, same key"]}
    - keys: n (5 s)
      shows: [That makes 15, OK but TWICE, initial value, counted at ams, counted at lon]

- rule: retries from the settings count twice, and the explanation offers a key
  preset: &like |
    cluster: {replicas: [ams, lon, nyc], replication: {leaderless: {write: quorum, timeout: 1s}}}
    network: {latency: 100ms}
    clients: [{name: ann}]
    data: {likes: {counter: 10}}
  steps:
    - {keys: K Down×19 Right, shows: [may be applied twice]}
    - {keys: Esc p w (500 ms) P (1 s), shows: [update twice, without an idempotency key]}
    - {keys: Tab, shows: [TWICE]}
    - {keys: e (1 s), shows: ["Why was Ann's +1 counted more than once?", an idempotency key]}

- rule: an increment has the same verb above its card and on its arrow
  preset: *like
  steps:
    - {keys: w, shows: [Ann increments by 1]}
    - {keys: (500 ms), shows: [Ann incremented by 1]}
    - {keys: Tab m (resize 120x36), shows: [increment +1]}

- rule: the sums below one card have labels of one form
  preset: counter
  steps:
    - keys: n n (resize 68x24)
      shows: [ams +1 -4]
      counts: {counted at ams: 2, counted at nyc: 2}

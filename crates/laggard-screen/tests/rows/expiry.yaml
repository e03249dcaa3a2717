- rule: a card shows the time left, and then that the key has expired
  preset: |
    system: redis
    cluster: {replicas: [a, b, c]}
    network: {latency: 10ms}
    data: {token: none}
    script: [write: {key: token, value: abc, ttl: 5s}]
  steps:
    - {keys: n (1 s) 3 p, counts: {expires in: 3}}
    # Only the replica that is cut off has not received the delete.
    - {keys: (6 s), counts: {expired: 3, still stores: 1}}

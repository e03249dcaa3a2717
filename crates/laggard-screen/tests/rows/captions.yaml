- rule: a thaw that costs a client her answer replaces an older event at a cache
  preset: |
    cluster: {replicas: 5, replication: {leaderless: {n: 3, write: quorum, read: one, timeout: 8s}}}
    cache: {latency: 1s, instances: [web1, web2, web3, web4], broadcast: 2s, fill: lease}
    clients: [{name: ann, cache: web1, timeout: 1min}, {name: ben, cache: web2, timeout: 1min}, {name: cleo, cache: none}]
    data: {price: 10}
  steps:
    - keys: 'i w i (2500 ms) i 4 w d Down×6 Enter : "freeze" Enter (12 s) C'
      shows: ["Ann's write took effect, but the answer from d was lost."]
      lacks: [broadcast found nothing]

- rule: a message that the user holds has one name
  preset: favorite-color
  steps:
    - {keys: w d h Esc, shows: [A message was held by hand], lacks: [held back, held up]}
    - {keys: Tab Tab, shows: [was held in the network], lacks: [held back, held up]}

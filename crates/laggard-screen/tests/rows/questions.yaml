- rule: the diagram names no lost write while a question hides the winner
  preset: |
    cluster: {replicas: [a, b, c]}
    network: {latency: 200ms}
    data: {seat: free}
    script:
      - write: {key: seat, value: red, at: a}
      - pause: 100ms
      - write: {key: seat, value: green, at: b}
      - pause: 500ms
      - {predict: What does b return?, choices: {a: red, b: green}}
      - read: {key: seat, at: b}
      - say: Green has won.
  steps:
    - {keys: (resize 120x40) Tab n (2 s), shows: [a-b answer, c gets red], lacks: [LOST]}
    - {keys: b Enter (2 s), shows: [red LOST]}

- rule: the events do not say what a hidden cache has stored
  preset: |
    cluster: {replicas: [db]}
    cache: {}
    data: {seat: free}
    script:
      - read: {key: seat}
      - pause: 1s
      - {predict: What does the cache return?, choices: {a: free, b: nothing}}
      - read: {key: seat}
      - say: It was cached.
  steps:
    - {keys: Tab Tab n (3 s), shows: [What does the cache return?], lacks: [stored]}
    - {keys: a Enter (2 s), shows: [stored]}

- rule: a comparison does not count the lost write that a question asks about
  preset: clock-skew
  steps:
    - {keys: 'w n : "branches" Enter Down Enter n (5 s) n', shows: [What will he read now?, this run], lacks: [lost writes]}

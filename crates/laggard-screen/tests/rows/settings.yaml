- rule: the settings of a lecture come first and the cards stay in sight
  preset: favorite-color
  pause: reads
  steps:
    - keys: K
      matches:
        - (?s)oslo.*tokyo.*Settings.*more below.*Replicas.*Replication.*Write level.*Read level.*Copies.*Traffic.*Latency.*Conflict rule.*Anti-entropy
    - keys: (resize 40x28)
      matches:
        - (?s)oslo.*tokyo.*Settings.*more below.*Replicas.*Replication.*Write level.*Read level.*Copies.*Traffic.*Latency.*Conflict rule.*Anti-entropy
    - keys: (resize 120x36)
      matches:
        - (?s)oslo.*tokyo.*Settings.*more below.*Replicas.*Replication.*Write level.*Read level.*Copies.*Traffic.*Latency.*Conflict rule.*Anti-entropy

- rule: the sentence about the levels follows them
  preset: favorite-color
  pause: reads
  steps:
    - {keys: K Down Down Right, shows: [W 2 + R 1 is not more than N 3, Raise the read level to QUORUM]}
    - {keys: Down Right, shows: [W 2 + R 2 is more than N 3]}

- rule: the sentence about the levels promises no overlap for a sloppy quorum
  preset: dynamo-sloppy
  pause: reads
  steps:
    - {keys: K Down, shows: [a read may miss a write]}

- rule: the panel shows the key and the value that a preset needs
  preset: favorite-color
  set: [leaderless.anti_entropy.every=5s]
  pause: reads
  steps:
    - keys: ': "anti-entropy digest" Enter Right'
      shows:
        - '[vector]'
        - 'cluster.replication.leaderless.anti_entropy.digest: vector'
        - Replicas compare the IDs of writes

- rule: replicas that a preset only counts keep their names at any size
  preset: two-waves
  pause: reads
  steps:
    - {keys: K Enter "3" Enter Right, shows: ['[4]'], matches: [1 n1 .*2 n2 .*3 n3 .*4 n4]}

- rule: a new run names the settings that it does not keep
  preset: favorite-color
  pause: reads
  steps:
    - keys: ': "siblings" Enter K Down Down Right Up Right'
      matches: ['^ a new run with a primary, without the rule "siblings", write level QUORUM$']

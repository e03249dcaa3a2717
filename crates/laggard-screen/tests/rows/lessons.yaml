- rule: the pictures of the lessons can be chosen for a run without a script
  preset: |
    title: Own
    cluster: {replicas: 3, replication: {leaderless: {replicate: gossip, anti_entropy: {every: 1s}}}}
    network: {latency: 10ms}
    data: {x: 0}
  pause: reads
  steps:
    - {keys: 'w (4 s) : "Lamport clocks" Enter', shows: [(1) write]}
    - {keys: Esc, lacks: [(1) write]}
    - {keys: ': "vector clocks" Enter', shows: ['[1 0 0]']}
    - {keys: Esc, lacks: ['[1 0 0]']}
    - {keys: ': "version vectors" Enter', shows: [writes at]}
    - {keys: Esc, lacks: [writes at]}
    - {keys: ': "latest merge" Enter', shows: [merged at]}
    - {keys: Esc, lacks: [merged at]}
    - {keys: ': "gossip rounds" Enter', shows: [rounds on average]}
    - {keys: Esc, lacks: [rounds on average]}
    - {keys: ': "next exchange" Enter', shows: ['keys, in']}
    - {keys: Esc, lacks: ['keys, in']}

- rule: an uncommitted entry is named as such and is no conflict
  preset: lesson-consensus
  steps:
    - {until: elect a leader for term 2, shows: [term 2]}
    - {keys: 1 Enter, shows: [NOT COMMITTED]}
    - {keys: '2', shows: [fresh]}
    - {keys: Tab, shows: [uncommitted]}

- rule: the lesson on clocks draws every number that it names
  preset: lesson-clocks
  steps:
    - {until: A Lamport clock, shows: [(1) write, (2) receive, (3) write]}
    - {until: lilac has (3), shows: [(1) write, (2) receive, (3) write]}
    - {until: the reverse does not hold, shows: [(1) write, (2) receive, (3) write]}
    - {until: a count per replica, shows: ['[oslo lima tokyo]', '[1 0 0]', '[1 1 0]']}
    - {until: '[1 2 0]', shows: ['[1 0 0] before', '[0 0 1] concurrent']}
    - {until: version vector, shows: [lilac 1 1 0]}
    - until: siblings
      shows: [green 1 0 lower 0 before lilac, red 0 lower 0 lower 1 higher concurrent with lilac, 2 siblings]
    - {until: these two writes, shows: [plum 2 1 1 ice 0 0 2]}
    - {until: Neither, shows: [before plum, 2 higher 1 higher 1 lower concurrent]}
    - {until: simpler design, shows: [with timestamps, 5.3 s, 5.8 s, LOST]}

- rule: the lesson on merging draws both inputs and the result of each merge
  preset: lesson-merging
  steps:
    - {until: Five, shows: [had 0 2 2, sent 3 0 3, lima has 3 2 5]}
    - {until: Still 5, shows: [had 3 2 5, sent 3 0 3, lima has 3 2 5]}
    - {until: merge their carts, shows: ['cart, key 2 of 4', + pen added]}
    - {until: A remove, shows: [oslo sent removed not seen, 'has removed has it {pen}']}
    - {until: marker, shows: [had cat v1, later timestamp, lima has tombstone v2]}
    - {until: is back, shows: [oslo had nothing, oslo has hello v1]}

- rule: the lesson on consensus draws a stale read at a leader that was replaced
  preset: lesson-consensus
  steps:
    - {until: in one log, shows: [log free ●]}
    - {until: still acts as, shows: [term 1, term 2]}
    - {until: must not answer, shows: [oslo LEADER, lima LEADER, STALE]}
    - {until: sold twice, shows: [with no consensus, LOST, lost writes]}

- rule: each question of the lesson on histories draws only its own history
  preset: lesson-histories
  steps:
    - {until: A history lists, shows: ['At first, x = 0.']}
    - {until: In one history, shows: ['At first, y = 0.']}
    - {until: In another one, shows: ['At first, p = 0, q = 0.']}
    - {until: the last history, shows: ['At first, post = none, reply = none.']}

- rule: the lesson on histories draws the orders and the anomaly that it speaks of
  preset: lesson-histories
  steps:
    - {until: not linearizable, shows: ['order: Ben R y=0, Ann W y=1']}
    - {until: not sequential, shows: ['Ann sees: W p=1, R q=0, W q=1', 'Ben sees: W q=1, R p=0, W p=1']}
    - {until: not even causal, shows: [OUT OF ORDER]}
    - {until: PRAM, shows: ['Cleo sees: W reply=how sad, R reply=how sad, R post=none, W post=']}

- rule: the lesson on read replicas draws the log that it introduces
  preset: lesson-read-replicas
  steps:
    - {until: in its log, shows: [log cow]}

- rule: the lesson on replicas marks the message that it calls dropped
  preset: lesson-replicas
  steps:
    - {until: is dropped, shows: [×]}

- rule: the lesson on gossip quotes the figures of its run
  preset: lesson-gossip
  steps:
    - {until: Only 1 of 64, shows: ['fog v1: 63'], matches: ['rain\s+v2:\s+1\s']}
    - {until: three rounds reach 15, shows: [round 0 1 2 3], matches: [\s15\s]}
    - {until: '2.6 rounds on average, and 16 need 6.4', shows: ['64 ?'], matches: [\s2\.6, \s6\.4]}
    - {until: '2.6, 6.4, 9.6 and 12.1', matches: [8\s+9\s+10\s, \s9\.6, \s12\.1]}
    - {until: reached 63, shows: ['snow v3: 63', 1 down]}
    - {until: All 64, shows: ['snow v3: 64']}
    - {until: all 32 keys, shows: [0 hashes and 32 of 32 keys]}
    - {until: 11 hashes and 1 key, shows: [11 hashes and 1 of 32 keys]}
    - {until: 1 hash, shows: [1 hash and 0 of 32 keys]}

- rule: a question does not stand under a failure from before the last change
  preset: |
    title: A list
    cluster: {replicas: [oslo, lima, rome]}
    network: {latency: 1s}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
    data: {x: egg}
    script:
      - crash: oslo
      - read: {by: ann, key: x}
      - set: {read: quorum}
      - {predict: And Ben, choices: {a: egg, b: tea}}
      - {read: {by: ben, key: x}, answer: a}
  steps:
    - {keys: n (500 ms), shows: [And Ben], lacks: [REFUSED]}

- rule: a question stands under a failure if nothing has changed since
  preset: |
    title: A list
    cluster: {replicas: [oslo, lima, rome]}
    network: {latency: 1s}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
    data: {x: egg}
    script:
      - crash: oslo
      - read: {by: ann, key: x}
      - pause: 1ms
      - {predict: And Ben, choices: {a: egg, b: tea}}
      - {read: {by: ben, key: x}, answer: a}
  steps:
    - {until: And Ben, shows: [REFUSED]}

- rule: the timestamps that a sentence names are drawn above it
  preset: lesson-conflicts
  steps:
    - {until: timestamp of 0.5 s, shows: [stamped 0.5 s]}
    - {until: 5.7 s, shows: [stamped 5.7 s]}

- rule: the picture tells who asked and what came back
  preset: quorum
  steps:
    - {until: Two of three are enough, shows: [Alice wrote  150  OK, 2 confirmed, Bob read  150]}
    - {until: 'What will her read return?', shows: [Carol]}
    - {keys: Esc n n (1 s), shows: [Carol, ●○]}
    - {keys: (3 s), shows: [Carol, TIMEOUT]}
    - {until: The request is refused, shows: [Alice, REFUSED]}

- rule: a read that another replica has just answered keeps its verdict
  preset: cassandra-new-node
  steps:
    - {until: no longer a replica of the key, shows: [Alice read, WENT BACK]}

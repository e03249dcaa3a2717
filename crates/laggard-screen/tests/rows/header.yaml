- rule: the header has the title the clock the levels and the latency
  preset: presets/colour.yaml
  pause: reads
  steps:
    - keys: w (1 s) 2 r
      matches:
        - '\A *Favourite +colour +key: +user123 +AUTO-PAUSED +1\.0 +s$'
        - \A.*\n *write +waits +for +1 +· +read +waits +for +1 +· +anti-entropy +latency +- +2 +s +\+$
    - {keys: (resize 40x28), matches: [\A.*\n *write +waits +for +1 +· +read +waits +for +1$]}
    - {keys: ', (resize 80x24)', matches: ['\A.* past ']}

- rule: the header states the rules of a leaderless cluster
  preset: favorite-color
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*read +waits +for +1 +latency +- +2–3 +s +\+]}

- rule: the header states the rules of Redis
  preset: redis-failover
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*Redis · write waits for the primary only]}

- rule: the header states the rules of PostgreSQL
  preset: postgres-saved-profile
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*PostgreSQL · asynchronous · reads may go to a standby]}

- rule: the header states the rules of a chain
  preset: chain
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*a chain · writes enter at the head · the tail answers]}

- rule: the header states the rules of several data centres
  preset: cassandra-multi-dc
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*3 \+ 3 copies · write and read wait for 2 local]}

- rule: the header states the rules of a counter
  preset: counter
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*a counter · 3 copies]}

- rule: the header states the rules of a network that loses messages
  preset: lossy-network
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*loss 20%]}

- rule: the header states the rules of gossip
  preset: sixty-four
  pause: reads
  steps:
    - {keys: (resize 100x24), matches: [\A.*\n.*64 copies · writes spread by gossip]}

- rule: the header shows a level that one operation asks for
  preset: presets/colour.yaml
  steps:
    - {keys: W "green level=all" Enter, matches: [\A.*\n.*this write waits for 3]}
    - {keys: r, matches: [\A.*\n.*this write]}
    - {keys: (10 s), matches: [\A.*\n *write waits for 1]}

- rule: the header does not name anti-entropy that only follows a fault
  preset: favorite-color
  pause: reads
  steps:
    - {lacks: [anti-entropy]}

- rule: the header names periodic anti-entropy
  preset: presets/colour.yaml
  pause: reads
  steps:
    - {shows: [read waits for 1 · anti-entropy]}

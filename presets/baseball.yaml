# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json

title: "Baseball: a score that never was"
about: Two totals are stored under two keys. A reader can combine them into a score that the game never had.
retells:
  - source: Terry, Replicated Data Consistency Explained Through Baseball, 2013
    example: a baseball score that never was
    differs: A read gets one key, and not both. So the paper's table of scores is not reproduced.

cluster:
  replicas: [park, town, coast]
  replication: {leaderless: {timeout: 10s}}
network:
  latency: 200ms
  links: [{between: [park, coast], latency: 4s}]
clients: [{name: kim, at: park}, {name: fan, at: town}]
data: {owls: 0, foxes: 0}

script:
  - write: {by: kim, key: foxes, value: 2}
  - until: {replica: town, key: foxes, holds: 2}
  - write: {by: kim, key: owls, value: 1}
  - until: {replica: town, key: owls, holds: 1}
  - say: Kim keeps the score. The Foxes scored two runs, and then the Owls scored one. The coast has received nothing yet.
    claim: {all: [{replica: town, key: foxes, holds: 2}, {replica: coast, key: foxes, holds: 0}, {replica: coast, key: owls, holds: 0}]}
  - read: {by: fan, key: owls}
    claim: {read: last, returns: 1}
  - predict: A fan has read 1 for the Owls in town. His next request goes to the coast. What will he read for the Foxes?
    choices: {a: 0, b: 2}
  - read: {by: fan, at: coast, key: foxes}
    answer: a
  - say: He sees the Owls ahead by 1-0, but they never led. Eventual consistency allows any mix of old and new values.
    show: messages
    claim: {all: [{read: last, returns: 0}, {not: {history: pram}}]}

expect: [converged, {stale_reads: 1}]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# One message in five is lost, one in ten arrives twice, and messages overtake each other. Clients read and write all
# the time, and gossip later delivers what the lost messages carried. Each seed gives a different run, and in all of
# them the replicas agree in the end.

title: A lossy network
about: A busy network loses, duplicates and reorders messages. Gossip keeps resending the data until all replicas agree.
seed: 20

cluster:
  replicas: 5
  replication:
    leaderless: {n: 5, write: quorum, read: one, timeout: 4s, anti_entropy: {every: 2s, style: push_pull}}

network:
  latency: {exponential: {mean: 400ms}}     # mostly quick, sometimes very slow: later messages overtake
  loss: 20%
  duplicate: 10%
  reorder: true

clients:
  - {name: alice, at: a}
  - {name: bob, at: c}
  - {name: carol, at: e}

workload:
  rate: 5/s
  reads: 60%
  keys: [milk, eggs, rice]
  stop: 30s

script:
  - say: Half a minute of reads and writes will follow, at W = QUORUM and R = ONE. Watch how many writes time out.
  - until: settled
    within: 5min
  - say: The clients have stopped, and gossip has delivered the writes that the network dropped. All replicas agree.
    claim: converged

expect:
  - converged
  - stale_reads: {at_least: 1}
  - refused: 0                              # nobody is down, so nobody is turned away ...
  - timed_out: {at_least: 1}                # ... but some writes lost too many acknowledgements
  - available: {at_least: 85%}
  - lost_writes: {at_most: 15}              # concurrent writes to one key: the price of last-write-wins
  - time_to_consistency: {max: 20s}

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# Chain replication (van Renesse and Schneider, OSDI 2004). Every write goes through all replicas in a row, and only the
# last one answers. So what one client was told, every replica has: a read can be late, and never wrong.
#
# The price is paid in time: a write takes as long as the whole chain, and a dead link of it holds all writes up until a
# master has noticed. The master is a service of its own in the paper; here it sees every replica, and is never isolated.

title: A chain of four
about: A write enters at the head and is answered by the tail. The middle dies, the chain closes, and nothing is lost.
seed: 4

cluster:
  replicas: [ams, lon, nyc, sfo]
  replication:
    chain: {timeout: 2s}

network:
  latency: 400ms

clients:
  - {name: alice, at: ams, timeout: 10s}
  - {name: bob, at: lon, timeout: 10s}

data: {seats: 10}

script:
  - say: Amsterdam is the head, San Francisco the tail. Alice sells a seat, and the 9 sets out down the chain.
  - write: {by: alice, key: seats, value: 9}
  - pause: 500ms
  - predict: London has the 9 by now, the tail has not. Bob asks London. What does he read?
    choices: {a: 10, b: 9}
  - read: {by: bob, key: seats}
    answer: a
    claim: {all: [{replica: lon, key: seats, holds: 9}, {read: last, returns: 10}, {read: last, stale: false}]}
  - say: 10. London passed his question on to the tail, which alone answers. The 9 could still have been lost.
  - until: settled
  - read: {by: bob, key: seats}
    claim: {read: last, returns: 9}
  - say: 9, now that everybody has it. Alice sells another seat, and New York dies before the 8 gets there.
  - write: {by: alice, key: seats, value: 8}
  - pause: 500ms
  - crash: nyc
  - pause: 1s
  - predict: The chain is torn between London and San Francisco. What becomes of the 8?
    choices: {a: it is lost, b: it arrives later}
    claim: {replica: sfo, key: seats, holds: 9}
  - until: {replica: sfo, key: seats, holds: 8}
  - say: New York was silent for two seconds, so the master took it out. London handed the tail what that lacked.
  - pause: 1s
  - restart: nyc
  - until: converged
  - pause: 1s
  - say: New York is back, at the end. San Francisco gave it everything first; now New York is the tail.
  - crash: ams
  - pause: 4s
  - write: {by: bob, key: seats, value: 7}
  - read: {by: bob, key: seats}
    claim: {all: [{read: last, returns: 7}, {replica: nyc, key: seats, holds: 7}]}
  - say: The head died, too, and London took its place. Of what anybody was told, nothing is gone.
  - restart: ams
  - until: converged

expect:
  - converged: {within: 3s}
  - lost_writes: 0
  - stale_reads: 0
  - timed_out: 0
  - refused: 0

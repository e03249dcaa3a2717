# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# The CAP theorem as a chart. Three clients keep reading and writing, each at its own replica. While a replica is cut
# off, it can either answer with old data or not answer at all, and the consistency level decides which.
#
# Follow the captions (p, P, :quorum, p, P), or press n to let the script do the same.

title: The CAP theorem
about: Under traffic, a partition costs stale reads at the level ONE, and failed requests at QUORUM.
seed: 1
tab: metrics

cluster:
  replicas: [oslo, lima, tokyo]
  replication:
    leaderless:
      n: 3
      write: one
      read: one
      timeout: 1s         # a client gives up soon, so that failures appear during the partition
      anti_entropy: {every: 1s, style: push_pull}

network:
  latency: 10ms           # so fast that a healthy cluster hardly ever gives a stale read

clients:
  - {name: ann, at: oslo, route: nearest}
  - {name: ben, at: lima, route: nearest}
  - {name: cleo, at: tokyo, route: nearest}

data: {price: 0}

workload: {rate: 20/s, reads: 95%}

script:
  - say: Each client asks its own replica, which answers without asking the others.
  - pause: 3s
  - isolate: oslo
  - pause: 8s
  - say: Oslo is cut off. Every request still gets an answer, but many reads are stale.
    claim: {all: [{available: 100%}, {stale_reads: {at_least: 20}}]}
  - heal: all
  - pause: 3s
  - set: {write: quorum, read: quorum}
  - pause: 3s
  - isolate: oslo
  - pause: 8s
  - say: Now each request needs two replicas. Oslo cannot reach a second one, so its requests fail.
    claim: {not: {available: 100%}}
  - heal: all
  - pause: 3s
  - workload: stop

expect:
  - converged
  - stale_reads: {at_least: 20}
  - not: {available: 100%}

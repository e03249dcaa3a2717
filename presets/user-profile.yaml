# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# How it all began: somebody changed a profile with curl, was told OK, and the next request still said blue. This one is
# made for `laggard serve user-profile` and `laggard --serve user-profile`; docs/http.md goes through it line by line.
#
# A load balancer in front of the three replicas sends each request to the next one.

title: A user's profile, by curl
about: A profile is written over HTTP, the cluster says OK, and the next request is answered by a replica that has not heard of it.
phones: shared            # requests from outside are the point, also during the story
seed: 1

cluster:
  replicas: [oslo, lima, tokyo]
  replication:
    leaderless:
      n: 3                # every city holds a copy,
      write: one          # a write is OK as soon as one copy has it,
      read: one           # and a read trusts the copy it finds.
      timeout: 30s
      # What dies at a partition is made good after it.
      anti_entropy: {every: 5s, style: push_pull}

network:
  latency: 4s             # time enough to type the next request

clients: [{name: visitor, at: oslo}]

data: {user123.profile: '{"favorite_color":"blue"}'}

script:
  - say: Three cities hold a copy of user123's profile. They all say blue.
  - write: {by: visitor, key: user123.profile, value: '{"favorite_color":"green"}'}
    claim: {replica: lima, key: user123.profile, holds: '{"favorite_color":"blue"}'}
  - say: PUT was answered with OK. Only Oslo knows what was written.
  - read: {by: visitor, at: lima, key: user123.profile}
    claim: {read: last, stale: {versions: 1}}
  - say: GET went to the next replica, and that still says blue.
  - until: converged
  - read: {by: visitor, at: lima, key: user123.profile}
    claim: {read: last, returns: '{"favorite_color":"green"}'}

expect:
  - converged: {within: 4s}
  - stale_reads: 1
  - lost_writes: 0

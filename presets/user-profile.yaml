# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# A user changes a profile with curl and gets OK, but the next request still returns blue. This preset is made for
# `laggard serve user-profile` and `laggard --serve user-profile`, and docs/http.md explains it line by line. A load
# balancer in front of the three replicas sends each request to the next one.

title: A user's profile, by curl
about: A profile is written over HTTP and acknowledged. The next request goes to a replica that has not received it.
phones: shared            # HTTP requests may write any text, also during the script
seed: 1

cluster:
  replicas: [oslo, lima, tokyo]
  replication:
    leaderless:
      n: 3                # every city holds a copy,
      write: one          # a write is OK as soon as one copy has it,
      read: one           # and a read trusts the copy it finds.
      timeout: 30s
      # Repairs the writes that a partition dropped.
      anti_entropy: {every: 5s, style: push_pull}

network:
  latency: 4s             # time enough to type the next request

clients: [{name: visitor, at: oslo}]

data: {user123.profile: '{"favorite_color":"blue"}'}

script:
  - say: Three cities hold a copy of user123's profile. They all say blue.
  - write: {by: visitor, key: user123.profile, value: '{"favorite_color":"green"}'}
    claim: {replica: lima, key: user123.profile, holds: '{"favorite_color":"blue"}'}
  - say: The PUT request was answered with OK, but so far only Oslo has the write.
  - read: {by: visitor, at: lima, key: user123.profile}
    claim: {read: last, stale: {versions: 1}}
  - say: The GET request went to the next replica, which still says blue.
  - until: converged
  - read: {by: visitor, at: lima, key: user123.profile}
    claim: {read: last, returns: '{"favorite_color":"green"}'}

expect:
  - converged: {within: 4s}
  - stale_reads: 1
  - lost_writes: 0

# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson sessions`: the reload that shows the old photo, and two remedies of which one lasts.

title: Read your own writes
about: Ann changes her photo and reloads the page. How can she be sure to see her own change?
lesson:
  minutes: 5
  predict: why your own change may be missing after a reload, and whether a remedy works when a server fails
  terms: [load balancer, session, read your writes, sticky, token]
  rule: Read-your-writes is a guarantee for one session. A sticky session provides it only while its server is up. A token provides it at any server, but the read may wait or fail.
  beyond: The guarantee does not cover other sessions, even those of the same person.
  problems: [sessions]

cluster:
  replicas: [web1, web2, web3]
  replication: {leaderless: {write: one, read: one, anti_entropy: {every: 1s}}}
network: {latency: 400ms}
clients: [{name: ann, at: web1, route: round_robin}]
data: {photo: cat}

script:
  - write: {by: ann, key: photo, value: dog}
  - say: Ann changes her photo from a cat to a dog on the server web1. A load balancer sends her requests to each of the servers in turn.
    claim: {all: [{replica: web1, key: photo, holds: dog}, {replica: web2, key: photo, holds: cat}]}
  - read: {by: ann, key: photo}
  - say: She reloads and sees the cat, because web2 has not received the dog yet. Her write is not lost, but she cannot see it.
    claim: {all: [{read: last, returns: cat}, {violated: read_your_writes, by: ann}]}
    note: Students usually suggest that all servers should acknowledge every write. Ask who pays for that, when only Ann's own reads need protection.
  - say: The requests from her browser form a session. The guarantee that a session sees its own writes is called read-your-writes.
    claim: {violated: read_your_writes, by: ann}
    phones: own_key
    note: Students with a phone can try it now. They write a value to a key of their own, and read it back at once.
  - until: converged
  - set: {client: ann, route: sticky}
  - write: {by: ann, key: photo, value: fox}
  - read: {by: ann, key: photo}
  - say: "The first remedy is a sticky session: all of Ann's requests go to web1, which has her writes. She saves a fox and then sees the fox."
    claim: {all: [{read: last, returns: fox}, {replica: web1, key: photo, holds: fox}]}
  - until: converged
  - predict: Ann will save an owl. Her server will acknowledge the write and then crash. What will she see if she reloads immediately?
    choices: {a: fox, b: owl}
    note: Most choose b, because the session is sticky. But a session sticks to a server, not to the data that Ann wrote.
  - write: {by: ann, key: photo, value: owl}
  - crash: web1
  - read: {by: ann, key: photo}
    answer: a
  - say: She sees the stale fox. The load balancer sent her to another server, which has not received the owl.
    claim: {all: [{read: last, returns: fox}, {read: last, stale: true}]}
  - restart: web1
  - until: converged
  - set: {client: ann, route: round_robin, guarantees: [read_your_writes], by: token, when_unable: wait}
  - write: {by: ann, key: photo, value: bee}
  - say: The second remedy is a token. Ann saves a bee on web3 and gets a token that identifies this write. Her reads must now include the write.
    claim: {all: [{replica: web3, key: photo, holds: bee}, {replica: web1, key: photo, holds: owl}]}
  - predict: She will reload immediately, and the load balancer will send her to web1. What will she get?
    choices: {a: the owl, b: the bee at once, c: the bee later}
    note: Many choose b. The token identifies the write, but does not contain it. Ask what web1 can do before the write arrives.
  - read: {by: ann, key: photo}
  - judge:
      a: {read: last, returns: owl}
      b: {read: last, took: {at_most: 1ms}}
      c: {read: last, took: 1ms}
    answer: c
  - pause: 1ms
  - say: She gets the bee, but later, because web1 waits 400 ms for her write before it answers. The cost of the token is a slower read.
    claim: {all: [{read: last, returns: bee}, {read: last, took: {at_least: 400ms, at_most: 400ms}}]}
    note: Ask what Ann would see on her phone. The phone has its own session, so it gets no guarantee. Many think that the guarantee covers the person.

expect: [converged]

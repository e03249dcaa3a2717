# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson sessions`: the reload that shows the old photo, and two remedies of which one lasts.

title: Read your own writes
about: Ann changes her photo and reloads the page. How can she be sure to see her own change?
lesson:
  minutes: 5
  predict: why your own change may be missing after a reload, and which remedy survives a failed server
  terms: [load balancer, session, read your writes, sticky, token]
  rule: Read-your-writes is a promise to one session. A sticky session keeps it only while its server lives. A token keeps it at any server, but the read may wait or fail.
  beyond: Another session, even of the same person, is promised nothing.
  problems: [sessions]

cluster:
  replicas: [web1, web2, web3]
  replication: {leaderless: {write: one, read: one, anti_entropy: {every: 1s}}}
network: {latency: 400ms}
clients: [{name: ann, at: web1, route: round_robin}]
data: {photo: cat}

script:
  - write: {by: ann, key: photo, value: dog}
  - say: Ann changes her photo from a cat to a dog at the server web1. A load balancer sends each of her requests to the next server.
    claim: {all: [{replica: web1, key: photo, holds: dog}, {replica: web2, key: photo, holds: cat}]}
  - read: {by: ann, key: photo}
  - say: She reloads and sees the cat, because web2 has not received the dog yet. Nothing is lost, but she misses her own write.
    claim: {all: [{read: last, returns: cat}, {violated: read_your_writes, by: ann}]}
    note: The usual wish is now that all servers acknowledge every write. Ask who pays for that. Only her own reads need care.
  - say: The requests from her browser form a session. The promise that a session sees its own writes is called read-your-writes.
    claim: {violated: read_your_writes, by: ann}
  - until: converged
  - set: {client: ann, route: sticky}
  - write: {by: ann, key: photo, value: fox}
  - read: {by: ann, key: photo}
  - say: "First remedy, a sticky session: Ann always goes to web1, which has her own writes. She saves a fox and sees it."
    claim: {all: [{read: last, returns: fox}, {replica: web1, key: photo, holds: fox}]}
  - until: converged
  - predict: Ann will save an owl. Her server will acknowledge that and crash. What does she see if she reloads at once?
    choices: {a: fox, b: owl}
    note: Most say b, because the session is sticky. It sticks to a server, and not to what she wrote.
  - write: {by: ann, key: photo, value: owl}
  - crash: web1
  - read: {by: ann, key: photo}
    answer: a
  - say: The fox. The load balancer sent her to another server, which has not received the owl.
    claim: {read: last, returns: fox}
  - restart: web1
  - until: converged
  - set: {client: ann, route: round_robin, guarantees: [read_your_writes], by: token, when_unable: wait}
  - write: {by: ann, key: photo, value: bee}
  - say: "Second remedy: a token instead of a sticky session. Ann saves a bee at web3. Her token names this write, and her reads must include it."
    claim: {all: [{replica: web3, key: photo, holds: bee}, {replica: web1, key: photo, holds: owl}]}
  - predict: She will reload at once, and the load balancer will send her to web1. What does she get?
    choices: {a: the owl, b: the bee at once, c: the bee later}
    note: Many say b. The token names the write, but does not contain it. Ask what web1 can do without the write.
  - read: {by: ann, key: photo}
  - judge:
      a: {read: last, returns: owl}
      b: {read: last, took: {at_most: 1ms}}
      c: {read: last, took: 1ms}
    answer: c
  - pause: 1ms
  - say: The bee, but later. web1 waits 400 ms for her write before it answers. The price of the token is a slower read.
    claim: {all: [{read: last, returns: bee}, {read: last, took: {at_least: 400ms, at_most: 400ms}}]}
    note: Ask about her phone. It has a session of its own, so it gets no guarantee. Many think that the guarantee is for the person.

expect: [converged]

# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json

title: A retry brings back a removed element
about: Adding an element twice does no harm, unless somebody removes it between the two attempts.
retells:
  - source: Kleppmann, Cambridge notes on Distributed Systems, 2025
    place: section 5.1
    example: a retry brings back a removed element

cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 1s}}
network: {latency: 100ms}
clients: [{name: ann, at: ams, on_timeout: {retry_after: 2s}}, {name: ben, at: nyc}]
data: {cart: {set: [pen]}}

script:
  - drop_answer: ann
  - add: {by: ann, key: cart, value: cup}
  - pause: 1200ms
  - say: Ann adds a cup to a shared cart. Every replica stores it, but the answer is lost, so her app will send the request again.
    claim: {all: [{replica: ams, key: cart, holds: [cup, pen]}, {replica: lon, key: cart, holds: [cup, pen]}, {replica: nyc, key: cart, holds: [cup, pen]}]}
  - read: {by: ben, key: cart}
  - remove: {by: ben, key: cart, value: cup}
  - pause: 400ms
  - say: Before that retry, Ben sees the cup and removes it.
    claim: {all: [{replica: ams, key: cart, holds: pen}, {replica: nyc, key: cart, holds: pen}]}
  - predict: Ann's app will now retry. What will Ben find in the cart afterwards?
    choices: {a: pen, b: [cup, pen]}
  - pause: 2s
  - read: {by: ben, key: cart}
    answer: b
  - say: The cup is back, because the retry looked like a new add. An idempotent request is safe to repeat only if nothing undoes it in between.
    show: messages
    claim: {replica: nyc, key: cart, holds: [cup, pen]}

expect: [converged, {replica: lon, key: cart, holds: [cup, pen]}]

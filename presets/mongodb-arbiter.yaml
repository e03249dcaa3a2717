# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# An arbiter votes but holds no data. It keeps a primary in office while the only secondary is down, and it lowers the
# default write concern to w: 1. (MongoDB manual, "Replica Set Arbiter", "Default MongoDB Read Concerns/Write Concerns".)

title: "A MongoDB arbiter: 3 votes, 2 copies"
about: While the secondary is down, default writes still succeed. Majority reads stop advancing, and an acknowledged write is lost.
seed: 7
system: mongodb

cluster:
  replicas: [ams, lon, par]
  replication:
    primary:
      arbiters: [par]
      timeout: 3s            # wtimeout

network:
  latency: 40ms

clients:
  - {name: alice, at: ams}

data: {order: open, refund: none}

script:
  - say: ams is the primary and lon is the secondary. par is an arbiter, which votes but holds no data.
  - crash: lon
  - pause: 15s
  - say: lon is down. ams remains the primary, because ams and par together have two of the three votes.
    claim: {primary: ams}
  - write: {by: alice, key: order, value: paid}
  - say: "Alice's payment is acknowledged immediately, because with this arbiter the default is w: 1 rather than w: majority."
    claim: {write: last, outcome: ok}
  - predict: Alice will read her order with read concern majority. What will she get?
    choices: {a: paid, b: open}
  - read: {by: alice, key: order, level: majority}
    answer: b
  - say: A majority needs two copies, but only ams has the payment. Majority reads return the old data until lon is back.
  - write: {by: alice, key: refund, value: asked, level: majority}
  - until: {timed_out: 1}
  - say: "For the same reason, a write with w: majority times out with code 64."
  - crash: ams
  - restart: lon
  - until: {primary: lon}
  - say: Now ams is down and lon is back. par's vote has made lon the primary, although lon lacks the payment.
    claim: {replica: lon, key: order, holds: open}
  - restart: ams
  - until: converged
  - read: {by: alice, key: order}
    claim: {read: last, returns: open}
  - say: ams has rolled the payment back. With a third copy instead of the arbiter, the default write concern would have protected it.
    claim: {lost_writes: 1}

expect:
  - lost_writes: 1
  - timed_out: 1
  - {primary: lon}

# yaml-language-server: $schema=../../crates/laggard-preset/preset.schema.json
#
# `laggard lesson retries`: a write that is sent again may be applied again.

title: Retries
about: Ann likes a post, but her request times out, so her app sends it again. How many times is her like counted?
retells:
  - source: Kleppmann, Cambridge notes on Distributed Systems, 2025
    place: section 5.1
    example: a retried like counts twice
lesson:
  minutes: 6
  predict: what a counter or a plain value holds after a write is sent twice, and when an idempotency key helps
  terms: [retry, idempotency key]
  rule: A retry can count twice, or overwrite a newer value. An idempotency key prevents this only at a replica that has the first attempt.
  beyond: If a single primary accepts all writes and stores each idempotency key with its write, that primary never applies a write twice.
  problems: [retries]

key: likes
cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 1s, anti_entropy: {every: 1s}}}
network: {latency: 100ms}
clients: [{name: ann, at: ams, on_timeout: {retry_after: 1s}}, {name: ben, at: nyc}]
data: {likes: {counter: 10}, price: 5}

script:
  - drop_answer: ann
  - increment: {by: ann, key: likes}
  - pause: 1200ms
  - say: All replicas count Ann's like, but the answer is lost, so her app sees a timeout. The app will send the like again, which is a retry.
    claim: {all: [{replica: ams, key: likes, holds: 11}, {replica: lon, key: likes, holds: 11}, {replica: nyc, key: likes, holds: 11}]}
  - predict: There were 10 likes before Ann added hers. Her retry will get an OK. What will the counter show then?
    choices: {a: 11, b: 12}
    note: Most choose a, because Ann pressed the button only once. Ask how Amsterdam could distinguish a retry from a new like.
  - until: {write: last, by: ann, outcome: ok}
  - until: converged
  - judge: {a: {replica: ams, key: likes, holds: 11}, b: {replica: ams, key: likes, holds: 12}}
    answer: b
  - say: It shows 12. The second attempt looked like a new like, so Amsterdam counted it too. Ann got only one OK, but her like was counted twice.
    show: full_messages
    claim: {all: [{counted_twice: 1}, {replica: nyc, key: likes, holds: 12}]}
  - set: {client: ann, on_timeout: {retry_after: 1s, idempotency_key: true}}
    show: replicas
  - pause: 300ms
  - drop_answer: ann
  - increment: {by: ann, key: likes}
  - pause: 1200ms
  - say: Later, Ann adds another like, and it also times out. It has a unique ID, called an idempotency key, which every attempt carries.
    claim: {replica: ams, key: likes, holds: 13}
  - predict: Amsterdam has counted this like and has stored the idempotency key. What will the counter show after Ann's retry?
    choices: {a: the same count, b: one more}
  - pause: 1200ms
  - until: converged
  - judge: {a: {replica: ams, key: likes, holds: 13}, b: {replica: ams, key: likes, holds: 14}}
    answer: a
  - say: It shows 13. Amsterdam knew the idempotency key, so it said OK without counting again. The key is replicated together with the like.
    claim: {all: [{counted_twice: 1}, {available: 100%}, {replica: nyc, key: likes, holds: 13}]}
  - isolate: ams
  - increment: {by: ann, key: likes}
  - pause: 1200ms
  - set: {client: ann, at: lon}
  - predict: A third like times out during a partition. Only Amsterdam has its idempotency key. Ann will retry in London. Will London count the retry?
    choices: {a: "no", b: "yes"}
    note: Some choose a, because the idempotency key worked a moment ago. Ask how London could know about this key.
  - pause: 1200ms
  - judge: {a: {replica: lon, key: likes, holds: 13}, b: {replica: lon, key: likes, holds: 14}}
    answer: b
  - say: Yes. The idempotency key could not cross the partition, so London treated the retry as a new like. Each side now shows 14.
    claim: {all: [{counted_twice: 1}, {replica: ams, key: likes, holds: 14}, {replica: lon, key: likes, holds: 14}]}
  - heal: all
  - until: converged
  - say: After the partition ends, the replicas add both counts to the initial 10. That makes 15, so the third like is counted twice after all.
    claim: {all: [{counted_twice: 2}, {replica: nyc, key: likes, holds: 15}]}
  - read: {by: ben, key: likes}
  - set: {client: ann, at: ams, on_timeout: {retry_after: 1s}}
  - drop_answer: ann
  - write: {by: ann, key: price, value: 6}
  - pause: 400ms
  - write: {by: ben, key: price, value: 7}
  - pause: 800ms
  - say: Ann sets a price to 6, but her OK is lost, and Ben then changes it to 7. Is it safe to retry this plain write without an idempotency key?
    claim: {all: [{replica: ams, key: price, holds: 7}, {replica: nyc, key: price, holds: 7}]}
  - pause: 1200ms
  - say: Ann's retry gets a new timestamp, so her old 6 overwrites Ben's 7. Such a retry is harmless only if nobody else has written in between.
    claim: {all: [{replica: ams, key: price, holds: 6}, {replica: nyc, key: price, holds: 6}]}

expect: [converged, {counted_twice: 2}, {lost_writes: 0}]

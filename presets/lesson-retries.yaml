# yaml-language-server: $schema=../crates/laggard-preset/preset.schema.json
#
# `laggard lesson retries`: a write that is sent again may be applied again.

title: Retries
about: A like times out, and the app sends it again. How often does it count?
lesson:
  minutes: 6
  predict: what a counter shows after a write was sent twice, with and without an idempotency key
  terms: [retry, idempotency key]
  rule: An increment that is sent again may count twice. An idempotency key prevents that only at a replica that has the first attempt.
  beyond: If one primary takes all writes and keeps each idempotency key with its write, no retry counts twice there.
  problems: [retries]

cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {write: quorum, read: quorum, timeout: 1s, anti_entropy: {every: 1s}}}
network: {latency: 100ms}
clients: [{name: ann, at: ams, on_timeout: {retry_after: 1s}}]
data: {likes: {counter: 10}}

script:
  - drop_answer: ann
  - increment: {by: ann, key: likes}
  - pause: 1200ms
  - say: All replicas count Ann's like, but the answer is lost, so her app sees a timeout. It will send the like again, which is a retry.
    claim: {all: [{replica: ams, key: likes, holds: 11}, {replica: lon, key: likes, holds: 11}, {replica: nyc, key: likes, holds: 11}]}
  - predict: There were 10 likes, and Ann added one. Her retry will get an OK. What will the counter show?
    choices: {a: 11, b: 12}
    note: Most say a, because Ann pressed the button once. Ask how Amsterdam could tell a retry from a new like.
  - until: {write: last, by: ann, outcome: ok}
  - until: converged
  - judge: {a: {replica: ams, key: likes, holds: 11}, b: {replica: ams, key: likes, holds: 12}}
    answer: b
  - say: 12. Attempt 2 looked like a new like, so Amsterdam counted it too. Ann got one OK, and her like counts twice.
    claim: {all: [{counted_twice: 1}, {replica: nyc, key: likes, holds: 12}]}
  - set: {client: ann, on_timeout: {retry_after: 1s, idempotency_key: true}}
  - pause: 300ms
  - drop_answer: ann
  - increment: {by: ann, key: likes}
  - pause: 1200ms
  - say: Her next like has a unique ID, called an idempotency key. Unlike the key of a value, it names one request with all its attempts.
    claim: {replica: ams, key: likes, holds: 13}
  - predict: That answer was lost too, but Amsterdam has stored its idempotency key. What does the counter show after her retry?
    choices: {a: 13, b: 14}
  - pause: 1200ms
  - until: converged
  - judge: {a: {replica: ams, key: likes, holds: 13}, b: {replica: ams, key: likes, holds: 14}}
    answer: a
  - say: 13. Amsterdam knew the idempotency key, so it said OK and did not count again. The other replicas received it with the like.
    claim: {all: [{counted_twice: 1}, {available: 100%}, {replica: nyc, key: likes, holds: 13}]}
  - isolate: ams
  - increment: {by: ann, key: likes}
  - pause: 1200ms
  - set: {client: ann, at: lon}
  - predict: Another like timed out in a partition. Only Amsterdam has its idempotency key. Ann will retry at London. Will London count attempt 2?
    choices: {a: "no", b: "yes"}
    note: Some say a, because the key worked a moment ago. Ask how London could know it.
  - pause: 1200ms
  - judge: {a: {replica: lon, key: likes, holds: 13}, b: {replica: lon, key: likes, holds: 14}}
    answer: b
  - say: Yes. The idempotency key could not cross the partition, so London took attempt 2 for a new like. Each side now has 14.
    claim: {all: [{counted_twice: 1}, {replica: ams, key: likes, holds: 14}, {replica: lon, key: likes, holds: 14}]}
  - heal: all
  - until: converged
  - say: The partition has ended. The replicas add both counts to the initial 10. That makes 15, so this like counts twice after all.
    claim: {all: [{counted_twice: 2}, {replica: nyc, key: likes, holds: 15}]}

expect: [converged, {counted_twice: 2}, {lost_writes: 0}]

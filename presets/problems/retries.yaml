# The problems after `laggard lesson retries`. docs/problems.md describes their form.

- title: How often does it count?
  vary:
    start: {from: 10, to: 90, step: 10}
    amount: {from: 1, to: 4}
    id: [{is_sent: true, words: with}, {is_sent: false, words: without}]
    target: [oslo, lima, rome]
    between:
      - {words: "The partition ends, but Oslo passes nothing on yet", steps: [heal: all]}
      - {words: "The partition ends, and a repair spreads all that Oslo has", steps: [heal: all, repair: oslo, until: converged]}
  ask: >
    A counter is $start. Ann adds $amount, $id.words an idempotency key. Oslo counts it but is cut off, so she gets a
    timeout. $between.words. Then her retry goes to $Target, and only that replica checks for a duplicate. What is the
    counter when all agree?
  preset:
    cluster: {replicas: [oslo, lima, rome], replication: {leaderless: {write: quorum, timeout: 1s}}}
    network: {latency: 100ms}
    clients: [{name: ann, on_timeout: {retry_after: 2s, idempotency_key: $id.is_sent}}]
    data: {likes: {counter: $start}}
    script: [isolate: oslo, increment: {key: likes, amount: $amount}, pause: 1100ms]
  then:
    - set: {client: ann, at: $target}
    - $between.steps
    - until: {write: last, outcome: ok}
    - repair: all
    - until: converged
  outcome:
    - choice: $(start + amount)
      when: {replica: oslo, key: likes, holds: $(start + amount)}
      say: It counts once. $Target had the idempotency key of the first attempt, and so it recognized the retry.
    - choice: $(start + 2 * amount)
      when: {replica: oslo, key: likes, holds: $(start + 2 * amount)}
      say: It counts twice. $Target had no idempotency key of the first attempt, and so it took the retry for a new addition.

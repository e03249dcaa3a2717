# The problems after `laggard lesson retries`. docs/problems.md describes their form.

- title: How often does it count?
  vary:
    start: {from: 10, to: 90, step: 10}
    amount: {from: 1, to: 4}
    id: [{is_sent: true, words: with}, {is_sent: false, words: without}]
    target: [oslo, lima, rome]
    between:
      - {words: "The partition ends, but no repair has run yet", steps: [heal: all]}
      - {words: "The partition ends, and a repair spreads Oslo's data", steps: [heal: all, repair: oslo, until: converged]}
  ask: >
    A counter is $start. Ann adds $amount, $id.words an idempotency key. Oslo counts it but is cut off, so she gets a
    timeout. $between.words. Her retry goes to $Target, and only that replica checks for a duplicate. What is the
    counter once all replicas agree?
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
      say: It counts once. $Target had the idempotency key of the first attempt, so it recognized the retry.
    - choice: $(start + 2 * amount)
      when: {replica: oslo, key: likes, holds: $(start + 2 * amount)}
      say: It counts twice. $Target had no idempotency key from the first attempt, so it treated the retry as a new increment.

- title: Three attempts
  vary:
    start: {from: 10, to: 90, step: 10}
    amount: {from: 2, to: 5}
    id: [{is_sent: true, words: with}, {is_sent: false, words: without}]
    first: &fault
      - {words: the request is lost, step: {drop_request: ann}}
      - {words: the answer is lost, step: {drop_answer: ann}}
    second: *fault
  ask: >
    A counter is $start. Ann adds $amount, $id.words an idempotency key. Her app sends every attempt to Oslo.
      Attempt 1: $first.words.
      Attempt 2: $second.words.
      Attempt 3: she gets an OK.
    What is the counter now?
  preset:
    cluster: &cluster {replicas: [oslo, lima, rome], replication: {leaderless: {write: quorum, timeout: 1s}}}
    network: {latency: 100ms}
    clients: [{name: ann, at: oslo, on_timeout: {retry_after: 1s, idempotency_key: $id.is_sent}}]
    data: {likes: {counter: $start}}
  then:
    - $first.step
    - increment: {key: likes, amount: $amount}
    - pause: 1500ms
    - $second.step
    - until: {write: last, outcome: ok}
    - until: converged
  outcome:
    - choice: $(start + amount)
      when: {replica: oslo, key: likes, holds: $(start + amount)}
      say: The increment counts once, so the counter is $start + $amount.
    - choice: $(start + 2 * amount)
      when: {replica: oslo, key: likes, holds: $(start + 2 * amount)}
      say: Two attempts reached Oslo, and it counted both. The counter is $start + 2 × $amount.
    - choice: $(start + 3 * amount)
      when: {replica: oslo, key: likes, holds: $(start + 3 * amount)}
      say: All three attempts reached Oslo, and it counted each of them. The counter is $start + 3 × $amount.
  rule: Oslo never sees a lost request. If only the answer is lost, Oslo has applied the request. An idempotency key stops it from doing so again.

- title: A late retry
  vary:
    chosen: {pick: 2, of: [12, 14, 15, 17, 18, 20]}
    prices: {order: $chosen}
    id: [{is_sent: true, words: with}, {is_sent: false, words: without}]
    fault: *fault
  ask: >
    The price is 10, and the last write wins. Ann writes $prices.1 in Oslo, $id.words an idempotency key, but $fault.words.
    Then Ben writes $prices.2 in Oslo. After that, Ann's app retries there and gets an OK. What is the price in the end?
  preset:
    cluster: *cluster
    network: {latency: 100ms}
    clients:
      - {name: ann, at: oslo, on_timeout: {retry_after: 1s, idempotency_key: $id.is_sent}}
      - {name: ben, at: oslo}
    data: {price: 10}
  then:
    - $fault.step
    - {write: {by: ann, key: price, value: $prices.1}, show: operations}
    - {at: 1500ms, write: {by: ben, key: price, value: $prices.2}}
    - {at: 3500ms, claim: {write: last, by: ann, outcome: ok}, read: {by: ben, key: price}}
  outcome:
    - choice: $prices.1
      when: {read: last, returns: $prices.1}
      say: The price is $prices.1. Oslo applied Ann's retry as a new write, and so it overwrote Ben's $prices.2.
    - choice: $prices.2
      when: {read: last, returns: $prices.2}
      say: The price is $prices.2, because Ben's write is the last one that Oslo applied.
  rule: A retry can overwrite someone else's write. An idempotency key prevents that only if the first attempt reached the replica.

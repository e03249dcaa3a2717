# The problems after `laggard lesson monotonic`. docs/problems.md describes their form.

- title: Which guarantee is broken?
  vary:
    start: {from: 10, to: 70, step: 10}
    writers: {order: [ben, ann]}
    # Each replica is left with another value.
    first: &replicas [{at: oslo, value: $(start + 2)}, {at: lima, value: $(start + 1)}, {at: rome, value: $start}]
    second: *replicas
    third: *replicas
  ask: >
    A score is $start. $Writers.1 writes $(start + 1), and then $Writers.2 writes $(start + 2). After both OKs, Ben reads
    $first.value, then $second.value, and then $third.value. Which guarantee does this break for Ben?
  preset:
    cluster: {replicas: [oslo, lima, rome]}
    network: {latency: 100ms, links: [{from: oslo, to: rome, latency: 5s}]}
    clients: [{name: ann}, {name: ben}]
    data: {score: $start}
    script:
      - {write: {by: $writers.1, key: score, value: $(start + 1)}, show: operations}
      - set: {link: {from: oslo, to: lima}, latency: 5s}
      - {after: 400ms, write: {by: $writers.2, key: score, value: $(start + 2)}}
      - for: read
        in: [$first, $second, $third]
        do: {after: 400ms, read: {by: ben, at: $read.at, key: score}, claim: {read: last, returns: $read.value}}
  outcome:
    - choice: both
      when: {all: [{violated: read_your_writes}, {violated: monotonic_reads}]}
      say: Both. Ben reads a score from before his own write, and he also reads an older score after a newer one.
    - choice: only read-your-writes
      when: {violated: read_your_writes}
      say: Only read-your-writes. Ben reads a score from before his own write, but his reads never go back.
    - choice: only monotonic reads
      when: {violated: monotonic_reads}
      say: Only monotonic reads. Ben reads an older score after a newer one, but he misses no write of his own.
    - choice: neither
      when: {all: [{upholds: read_your_writes}, {upholds: monotonic_reads}]}
      say: Neither. Ben misses no write of his own, and his reads never go back. These guarantees require nothing more.

- title: What does the guarantee allow?
  vary:
    guarantee:
      - {name: read-your-writes, value: read_your_writes, limit: has written}
      - {name: monotonic reads, value: monotonic_reads, limit: has read}
    writers: {order: [ben, ann]}
    seen: [{at: oslo, value: 30}, {at: lima, value: 20}]
    holder: {one: [{at: bern, value: 0}, {at: rome, value: 10}, {at: lima, value: 20}], except: $seen}
    value: $holder.value
    others: {all: [bern, rome, lima, oslo], except: $holder.at}
  ask: >
    A score is 0. $Writers.1 writes 10, $Writers.2 writes 20, and Ann writes 30. Then Ben reads $seen.value. His session guarantees
    only $guarantee.name, and his next read may go to any replica. Can it return $value?
  possible: {sometimes: "yes", never: "no"}
  # The replica that holds the value comes first, so that a "no" shows how it refuses.
  search: {asked: {one: [$holder.at, $others.1, $others.2, $others.3]}}
  preset:
    cluster: {replicas: [oslo, lima, rome, bern], replication: {leaderless: {n: 4}}}
    network: {latency: 100ms}
    clients: [{name: ann}, {name: ben, guarantees: [$guarantee.value], when_unable: fail}]
    data: {score: 0}
    script:
      - for: write
        in: [{by: $writers.1, value: 10, misses: bern}, {by: $writers.2, value: 20, misses: rome}, {by: ann, value: 30, misses: lima}]
        do:
          - set: {link: {from: oslo, to: $write.misses}, latency: 5s}
          - write: {by: $write.by, key: score, value: $write.value}
          - pause: 400ms
      - {read: {by: ben, at: $seen.at, key: score}, claim: {read: last, returns: $seen.value}}
  then: [pause: 400ms, read: {by: ben, at: $asked, key: score}]
  test:
    that: {all: [{read: last, outcome: ok}, {read: last, returns: $value}]}
    holds: Ben reads from $Asked and gets $value. That is stale, but it is not older than what he $guarantee.limit.
    fails: Ben reads from $Asked and does not get $value.
    cases: possible reads
  rule: With $guarantee.name, a replica must not answer with anything older than what this session $guarantee.limit. Everything else is allowed.

# The problems after `laggard lesson cap`. docs/problems.md describes their form.

- title: What does the store give up?
  vary:
    n: {from: 3, to: 5}
    all: {first: $n, of: [oslo, lima, rome, bern, cork]}
    size: {from: 2, to: $(n - 1)}
    left: {first: $size, of: $all}
    right: {all: $all, except: $left}
    w: {from: 1, to: $size}
    r: {from: 1, to: $(n / 2 + 1)}
  ask: >
    N = $n, W = $w and R = $r. A partition separates $Left from $Right. Ann writes in Oslo. After her OK, Ben
    reads in $Right.1, and then writes there. What does the store give up in this run, in the sense of CAP?
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $w, read: $r, timeout: 1s}}}
    network: {latency: 100ms}
    clients: [{name: ann, at: oslo}, {name: ben, at: $right.1}]
    data: {gate: A1}
    script: [partition: [$left, $right]]
  then:
    - {write: {by: ann, key: gate, value: B7}, show: operations}
    - {after: 400ms, read: {by: ben, key: gate}}
    - {after: 200ms, write: {by: ben, key: gate, value: C3}}
    - pause: 1100ms
  outcome:
    - choice: only consistency
      when: {all: [{stale_reads: 1}, {timed_out: 0}]}
      say: Consistency. Every request succeeds, but Ben reads A1 after Ann's OK for B7.
    - choice: only availability
      when: {all: [{stale_reads: 0}, {timed_out: {at_least: 1}}]}
      say: Availability. Ben's read needs $r replicas, and his side has $right.count. He gets a timeout instead of old data.
    - choice: both
      when: {all: [{stale_reads: 1}, {timed_out: 1}]}
      say: Both. Ben reads A1 after Ann's OK for B7. His write fails too, because it needs $w replicas, and his side has $right.count.
    - nothing
  rule: Availability in CAP requires every replica that is up to serve every request. It is not enough that the larger side works.

- title: The cost without a partition
  vary:
    near: {from: 20, to: 60, step: 10}
    middle: {from: 70, to: 120, step: 10}
    far: {from: 130, to: 190, step: 10}
    ms: {order: [$near, $middle, $far]}
    links: {all: [{to: lima, ms: $ms.1}, {to: pune, ms: $ms.2}, {to: perth, ms: $ms.3}]}
    r: {from: 1, to: 3}
    w: $(5 - r)
  ask: >
    N = 4 and R = $r, and nothing fails. From Oslo, a message takes $ms.1 ms to Lima, $ms.2 ms to Pune and $ms.3 ms to Perth, and the same
    to return. W is just high enough that no read can miss an acknowledged write. How long does a write in Oslo take?
  preset:
    cluster: {replicas: [oslo, lima, pune, perth], replication: {leaderless: {n: 4, read: $r}}}
    network:
      latency: $(middle)ms
      links: [{for: link, in: $links, do: {between: [oslo, $link.to], latency: $(link.ms)ms}}]
    clients: [{name: ann}]
    data: {gate: A1}
  then:
    - set: {write: $w}
    - write: {key: gate, value: B7}
    - until: {write: last, outcome: ok}
  outcome:
    - for: link
      in: $links
      do:
        choice: $(2 * link.ms) ms
        when: {write: last, took: {at_least: $(2 * link.ms)ms, at_most: $(2 * link.ms)ms}}
        say: R + W > N needs W = $w, and Oslo itself counts. The last acknowledgement that it needs comes from $Link.to, after 2 × $link.ms ms.
    - $middle ms
    - $far ms

# The problems after `laggard lesson replicas`. docs/problems.md describes their form.

- title: Who has the write in the end?
  vary:
    n: {from: 4, to: 5}
    all: {first: $n, of: [oslo, lima, rome, bern, cork]}
    cut_count: {from: 1, to: $(n - 2)}
    cut: {pick: $cut_count, of: $all, except: oslo}
    rest: {all: $all, except: $cut}
    w: {from: 1, to: $(rest.count - 1)}
    events:
      order:
        - {words: Ann writes green in Oslo, step: {write: {key: color, value: green}}}
        - words: the partition ends
          step: {heal: all, claim: {all: [{for: replica, in: $cut, do: {replica: $replica, key: color, holds: blue}}]}}
        - {words: a repair compares the connected replicas, step: {repair: all}}
  ask: >
    N = $n and W = $w. A partition has cut off $Cut. Lost messages are not sent again.
      1. $Events.1.words.
      2. $Events.2.words.
      3. $Events.3.words.
    Nothing else happens. How many replicas hold green in the end?
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n, write: $w}}}
    network: {latency: 100ms}
    clients: [{name: ann}]
    data: {color: blue}
    script: [partition: [$rest, $cut]]
  then:
    - for: event
      in: $events
      do:
        - $event.step
        - pause: 500ms
        - until: settled
          claim: {any: [converged, {all: [{for: replica, in: $cut, do: {replica: $replica, key: color, holds: blue}}]}]}
  outcome:
    - choice: $n
      when: converged
      say: All $n hold green. It reached $Cut after the partition had ended, because the write or the repair came later than that.
    - choice: $rest.count
      when: {all: [{for: replica, in: $rest, do: {replica: $replica, key: color, holds: green}}]}
      say: Only $rest.count hold green. The partition kept it from $Cut, and nothing has sent it there since.
    - $w
  rule: W says only how many replicas the writer waits for. A write is sent to all replicas, and one that has missed it needs a repair.

- title: Two readers
  vary:
    to_lima: {from: 200, to: 900, step: 100}
    to_rome: {from: 300, to: 1400, step: 100}
    first: {from: 150, to: 850, step: 100}
    second: {from: $(first + 100), to: 950, step: 100}
  ask: >
    Ann moves a meeting from Mon to Tue in Oslo. The write takes $to_lima ms to Lima and $to_rome ms to Rome.
    Ben reads in Lima $first ms after the write, and Cleo in Rome $second ms after it, both with R = 1. Who reads Tue?
  preset:
    cluster: {replicas: [oslo, lima, rome]}
    network:
      latency: $(to_lima)ms
      links: [{between: [oslo, rome], latency: $(to_rome)ms}]
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}, {name: cleo, at: rome}]
    data: {day: Mon}
  then:
    - write: {by: ann, key: day, value: Tue}
    - {at: $(first)ms, read: {by: ben, key: day}}
    - {at: $(second)ms, read: {by: cleo, key: day}, show: operations}
  outcome:
    - choice: both
      when: {stale_reads: 0}
      say: Both read Tue, because each replica had received the write before it was asked.
    - choice: neither
      when: {stale_reads: 2}
      say: Both read Mon, because each replica was asked before the write reached it.
    - choice: only Ben
      when: {read: last, returns: Mon}
      say: Ben reads Tue, and after that Cleo reads Mon. Nothing is broken, but the write needs $to_rome ms to reach Rome.
    - choice: only Cleo
      when: {read: last, returns: Tue}
      say: Ben reads Mon, because he asks $(to_lima - first) ms before the write reaches Lima. Rome has it when Cleo asks.

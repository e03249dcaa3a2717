# The problems after `laggard lesson sessions`. docs/problems.md describes their form.

- title: Which remedies are enough?
  vary:
    n: {from: 2, to: 4}
    all: {first: $n, of: [web1, web2, web3, web4]}
    reader:
      - {name: phone, words: her phone}
      - {name: phone, words: the session that saved it}
      - {name: laptop, words: "her laptop, which has its own session,"}
      - {name: ben, words: Ben}
    fault:
      - {words: No server fails, cases: [{words: stays up, steps: []}]}
      - words: Her server may crash, and she then moves to another one
        cases: [{words: crashes, steps: [crash: web1]}, {words: stays up, steps: []}]
    remedies:
      pick: 2
      of:
        - name: sticky sessions
          w: 1
          route: sticky
          guarantees: []
          rule: A sticky session protects only itself, and only while its server is up.
        - name: session tokens
          w: 1
          route: round_robin
          guarantees: [read_your_writes]
          rule: A token protects only the session that wrote, but it works at any server.
        - name: W = $n
          w: $n
          route: round_robin
          guarantees: []
          rule: With W = $n, every server has the write before the OK, so all reads see it.
  ask: >
    N = $n and R = 1. Ann saves a photo on her phone. $fault.words. After the OK, $reader.words must never
    read the old photo. Consider $remedies.1.name and $remedies.2.name. Which of these remedies is enough by itself?
  which: {setting: $remedies, choice: $setting.name, shown: {w: 1, route: fixed, guarantees: []}}
  # The read follows the OK at once, which is the worst case.
  search: {server: $fault.cases}
  preset:
    cluster: {replicas: $all, replication: {leaderless: {n: $n}}}
    network: {latency: 400ms}
    clients:
      - for: client
        in: [{name: phone, at: web1}, {name: laptop, at: web2}, {name: ben, at: web2}]
        do: {name: $client.name, at: $client.at, route: $setting.route, guarantees: $setting.guarantees, when_unable: wait}
    data: {photo: cat}
  then:
    - set: {write: $setting.w}
    - write: {by: phone, key: photo, value: dog}
    - until: {write: last, outcome: ok}
      claim: {replica: web1, key: photo, holds: dog}
    - $server.steps
    - read: {by: $reader.name, key: photo}
  test:
    that: {stale_reads: 0}
    holds: With $setting.name, web1 acknowledges the dog and $server.words. The read does not return the old cat.
    fails: With $setting.name, web1 acknowledges the dog and $server.words. The read goes to another server and returns the old cat.
  rule: $remedies.1.rule $remedies.2.rule

- title: What does the token do?
  vary:
    lag: {from: 400, to: 900, step: 100}
    delay: {from: 50, to: $(lag - 50), step: 100}
    server: [web1, web2, web3]
    reader: [{name: phone, words: the phone}, {name: laptop, words: her laptop}, {name: ben, words: Ben}]
  ask: >
    Each device has its own session token, and a server waits until it has the writes in that token. On
    her phone, Ann changes a photo from a cat to a dog at web1. The other servers get it $lag ms later. What does $reader.words read
    at $server, $delay ms after the write?
  preset:
    cluster: {replicas: [web1, web2, web3]}
    network: {latency: $(lag)ms}
    clients:
      - {for: name, in: [phone, laptop, ben], do: {name: $name, guarantees: [read_your_writes], when_unable: wait}}
    data: {photo: cat}
  then:
    - write: {by: phone, key: photo, value: dog}
    - pause: $(delay)ms
    - read: {by: $reader.name, at: $server, key: photo}
    - pause: 1ms
  outcome:
    - choice: the cat
      when: {read: last, returns: cat}
      say: The cat. Only the phone's token refers to the write, so $server answers $reader.words immediately. The dog is late, but not lost.
    - choice: the dog, immediately
      when: {read: last, took: {at_most: 1ms}}
      say: The dog, immediately. web1 accepted the write itself, so no reader has to wait there.
    - choice: the dog, after $(lag - delay) ms
      when: {read: last, took: {at_least: $(lag - delay)ms, at_most: $(lag - delay)ms}}
      say: The phone's token refers to the write, so $server waits for it. It arrives after $lag - $delay = $(lag - delay) ms.

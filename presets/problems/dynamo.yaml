# The problems after `laggard lesson dynamo`. docs/problems.md describes their form.

- title: The smallest R, with or without stand-ins
  vary:
    w: {from: 2, to: 3}
    outage:
      - {down: [], words: and no stand-in is used}
      - {down: [rome], words: while a stand-in replaces Rome}
      - {down: [rome, lima], words: while stand-ins replace Rome and Lima}
    item: [tea, jam, rice]
    owners: {all: [oslo, rome, lima]}
  ask: >
    A key lives in Oslo, Rome and Lima. Ann writes $item in Oslo with W = $w, $outage.words. After her OK all three are
    up, and no hint has arrived. Any message may be slow. What is the smallest R with which a read from these three is sure
    to find the $item?
  least: {setting: {from: 1, to: 3}, choice: R = $setting}
  search:
    down: {all: $outage.down}
    slow: {at_most: $(3 - w), of: [rome, lima], except: $down}
    asked: {pick: $setting, of: [oslo, lima, rome]}
    silent: {all: $owners, except: $asked}
  preset:
    system: dynamo
    cluster:
      replicas: [rome, lima, bern, cork, oslo]
      replication: {leaderless: {write: $w, anti_entropy: "off"}}
      conflicts: last_write_wins
    network: {latency: 200ms, reorder: true}
    clients: [{name: ann, at: oslo}, {name: ben, at: rome}]
    data: {order: none}
  then:
    - {for: replica, in: $down, do: {crash: $replica}}
    - {for: replica, in: $slow, do: {set: {link: {from: oslo, to: $replica}, latency: 1500ms}}}
    - write: {by: ann, key: order, value: $item}
    - until: {write: last, outcome: ok}
      claim: {replica: oslo, key: order, holds: $item}
    - {for: replica, in: $down, do: {restart: $replica}}
    - set: {latency: 200ms, read: $setting}
    - {for: replica, in: $silent, do: {set: {link: {from: $replica, to: $asked.1}, latency: 1500ms}}}
    - read: {by: ben, at: $asked.1, key: order}
  test:
    that: {read: last, returns: $item}
    holds: With R = $setting, Ben reads from $Asked and finds the $item.
    fails: With R = $setting, Ben reads only from $Asked and misses the $item, which other machines had acknowledged.
    cases: possible reads
  rule: R must exceed the number of these three replicas that may lack the write. That number is N - W, and each stand-in can add one.

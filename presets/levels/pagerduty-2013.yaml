title: "PagerDuty, 2013: three sites, two on one wire"
about: >-
  PagerDuty wakes people up when their servers fail. It runs at three sites so that it can survive losing one. An alarm goes out when
  two sites have it (a quorum). linode receives the alarm, sends copies, and waits up to 2 seconds for one receipt.
play:
  goal: Let the test alarm succeed, and make the fire alarm fail. All sites stay up, and no link is cut.
  reached: {all: [{write: last, by: monitor, outcome: ok}, {write: last, by: sensor, outcome: error}]}
  moves: 2
  least: 2
  allow:
    - {do: slow, at: [aws1, aws2], by: 800ms}
    - {do: slow, at: [aws1, aws2], by: 1500ms}
  turns: [story]
  hints:
    - linode needs a receipt from only one of the other two sites.
    - The copy has to travel there and the receipt back. This round trip must take more than 2 seconds.
    - After the test alarm, slow down both aws1 and aws2 to 1.5 seconds.
  debrief: |
    Every site was up and every message arrived, but no receipt came within 2 seconds. A timeout cannot tell a slow site from a dead one.
    You needed two moves, but at PagerDuty one fault was enough. Its two Amazon regions used the same exchange point, which became slow. Notifications were held up for 18 minutes, and then sent.
    Here, Cassandra's rules represent the agreement between the sites.
  never_promised: to survive trouble at two sites at once.
  source: PagerDuty, "Outage Post-Mortem – April 13, 2013", pagerduty.com/blog/outage-post-mortem-april-13-2013
  cures:
    - {say: Send the copies again every 500ms, set: [cluster.replication.leaderless.retransmit=500ms]}
    - say: Let one site be enough (consistency level ONE)
      set: [cluster.replication.leaderless.write=one]
      price: An alarm that only one site has is lost if that site fails.
    - say: Wait up to 5 seconds (write_request_timeout)
      set: [cluster.replication.leaderless.timeout=5s]
      price: A real failure is noticed only after 5 seconds, and an even slower link exceeds this limit too.
seed: 1
system: cassandra
cluster:
  replicas: [linode, aws1, aws2]
  replication: {leaderless: {write: quorum, read: quorum}}
network: {latency: 40ms}
clients: [{name: monitor, at: linode}, {name: sensor, at: linode}, {name: ann, at: linode}]
data: {alarm: none}
script:
  - write: {by: monitor, key: alarm, value: test}
  - pause: 3s
  - read: {by: ann, key: alarm}
  - pause: 1s
  - write: {by: sensor, key: alarm, value: fire}
  - pause: 4s
expect: [{timed_out: 0}]

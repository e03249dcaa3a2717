title: "DynamoDB, 2025: checked long ago, written now"
about: >-
  The name service (dns) records which plan is active, and each plan contains DynamoDB's address. Two programs (enactors) switch plans.
  Each first checks that its plan is newer. ada (in zone1) activates plan1. Then bob (in zone2) activates plan2, and later deletes the old plan1.
play:
  goal: Leave DynamoDB without an address. Make the deleted plan1 the active plan, with one late message.
  reached:
    all:
      - {replica: dns, key: active, holds: plan1}
      - {replica: dns, key: plan1, holds: null}
  moves: 1
  least: 1
  allow: [{do: delay, by: 5s}]
  turns: [data, messages]
  hints:
    - The write that reaches dns last wins. An enactor checks only once, before it writes.
    - Delaying the check changes nothing, because ada waits for its result. Let the check pass.
    - Delay ada's second request, the one that writes plan1.
  debrief: |
    ada's check was correct, but its write arrived after bob's and replaced the newer plan. Then bob deleted plan1. This is a check-then-write race.
    The same happened at Amazon, where one of three enactors was very slow. DynamoDB's regional name had no address until engineers repaired it by hand.
    In this level, a small database represents the DNS, and bob deletes plan1 without checking whether it is active.
  never_promised: that what you checked is still true when you write.
  source: AWS, "Summary of the Amazon DynamoDB Service Disruption in Northern Virginia (US-EAST-1) Region", aws.amazon.com/message/101925
  cures:
    - {say: Confirm a write only when all three machines have it, set: [cluster.replication.primary.acks=2]}
    - {say: Let an enactor give up after 1s (a timeout), set: [cluster.replication.primary.timeout=1s]}
    - say: Write only if nothing changed since the check (compare-and-set)
      set: [script.1.write.if_version=last, script.4.write.if_version=last]
      price: An enactor whose write is refused must check again.
seed: 1
cluster:
  replicas: [dns, zone1, zone2]
  replication: {primary: {acks: 0, timeout: 20s, reads_from: primary}}
network: {latency: 100ms}
clients: [{name: ada, at: zone1}, {name: bob, at: zone2}, {name: app, at: dns}]
data: {active: plan0, plan1: 10.0.0.1, plan2: 10.0.0.2}
script:
  - read: {by: ada, key: active}
  - write: {by: ada, key: active, value: plan1}
  - pause: 2s
  - read: {by: bob, key: active}
  - write: {by: bob, key: active, value: plan2}
  - pause: 4s
  - delete: {by: bob, key: plan1}
  - pause: 6s
  - read: {by: app, key: active}
expect: [{read: last, returns: plan2}, {lost_writes: 0}]

title: "Google, 2020: better no answer than an old one"
about: >-
  A leader stores the accounts, and copies in europe and asia answer when people sign in (a read). For safety, a copy
  refuses reads after 60 seconds without hearing from the leader. Ann signs in at 0, 50 and 100 seconds, and Ben at 25, 75 and 100.
play:
  goal: Let Ann and Ben sign in twice each. Then have both refused, with one partition.
  reached:
    all:
      - {read: last, by: ann, outcome: error}
      - {read: last, by: ben, outcome: error}
      - {available: {at_least: 66%}}
  moves: 1
  least: 1
  allow: [partition]
  hints:
    - Cutting off one copy locks out only one person. What do both copies depend on?
    - The 60 seconds must end after the sign-in at 75 seconds, and before those at 100.
    - Cut the leader off at 25 seconds.
  debrief: |
    Both copies were up and had correct data, but without messages they could not know that, so they refused. They chose consistency over availability.
    At Google, a quota system took away the database's storage space. The leader could not write, and soon most reads were too old. Signing in failed for 47 minutes.
    In this level, a partition takes the place of the quota, and the limit of 60 seconds is invented.
  never_promised: an answer, but only that any answer it gives is not too old.
  source: Google Cloud, incident 20013, 14 December 2020, status.cloud.google.com/incident/zall/20013
  cures:
    - {say: Let the leader send heartbeats twice as often, set: [cluster.replication.primary.ack_every=500ms]}
    - say: Let a copy answer, however old its data is
      set: [cluster.replication.primary.cut_off=answer]
      price: An account that the leader has locked can still sign in at a copy that is cut off.
    - {say: Add two more copies, set: ["cluster.replicas=[leader, europe, asia, africa, america]"]}
seed: 1
cluster:
  replicas: [leader, europe, asia]
  replication: {primary: {acks: majority, cut_off: refuse}}
network: {latency: 50ms}
clients: [{name: ann, at: europe}, {name: ben, at: asia}]
data: {accounts: valid}
script:
  - read: {by: ann, key: accounts}
  - {at: 25s, read: {by: ben, key: accounts}}
  - {at: 50s, read: {by: ann, key: accounts}}
  - {at: 75s, read: {by: ben, key: accounts}}
  - {at: 100s, read: {by: ann, key: accounts}}
  - read: {by: ben, key: accounts}
expect: [{refused: 0}, {stale_reads: 0}]

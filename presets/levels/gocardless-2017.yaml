title: "GoCardless, 2017: which copy takes over?"
about: >-
  PostgreSQL on main confirms a payment once the copy "near" has it (a synchronous standby). The copy "far" gets it
  2 seconds later (asynchronous). Soon main will lose its disks. You are the operator who must promote a standby.
play:
  goal: Find the mistake that GoCardless did not make. Promote a standby so that the shop reads Ann's confirmed payment as unpaid.
  reached: {all: [{write: last, by: ann, outcome: ok}, {read: last, by: shop, outcome: stale}, {read: last, returns: unpaid}]}
  moves: 1
  least: 1
  allow: [{do: promote, at: [near, far]}]
  hints:
    - The shop reads from the newest primary. Once a standby becomes the primary, it accepts no more copies.
    - near has every confirmed payment. When does far lack one?
    - Promote far after Ann's OK, but before her payment reaches far.
  debrief: |
    Ann's OK meant that near had the payment. You promoted far, which did not have it yet. The payment is still on near, where nobody looks.
    This loss is hypothetical, as GoCardless lost no data. Its primary lost three disks, and Pacemaker failed to promote a standby. Engineers did that by hand, and the service was down for 1 hour 50 minutes.
  never_promised: that every standby has a confirmed write, or that a good copy is a running service.
  source: 'GoCardless, "Incident review: API and Dashboard outage on 10 October 2017", gocardless.com/blog/incident-review-api-and-dashboard-outage-on-10th-october'
  cures:
    - {say: Wait until near shows it (synchronous_commit = remote_apply), set: [cluster.replication.postgres.synchronous_commit=remote_apply]}
    - {say: Wait for either standby (synchronous_standby_names = ANY 1), set: ["cluster.replication.postgres.synchronous_standby_names=ANY 1 (near, far)"]}
    - say: Wait for both standbys (synchronous_standby_names = ANY 2)
      set: ["cluster.replication.postgres.synchronous_standby_names=ANY 2 (near, far)"]
      price: If either standby is down, no payment is confirmed.
seed: 1
system: postgres
cluster:
  replicas: [main, near, far]
  replication: {postgres: {synchronous_standby_names: near, reads_from: primary, timeout: 5s}}
network: {latency: 50ms, links: [{from: main, to: far, latency: 2s}]}
clients: [{name: ann, route: nearest}, {name: shop, route: nearest}]
data: {bill: unpaid}
script:
  - write: {by: ann, key: bill, value: paid}
  - pause: 1s
  - read: {by: shop, key: bill}
  - pause: 2s
  - destroy: main
  - pause: 2s
  - read: {by: shop, key: bill}
  - pause: 3s
  - read: {by: shop, key: bill}
expect: [{lost_writes: 0}]

title: "Razorpay, 2019: the replica knew more"
about: >-
  Razorpay handles payments. Its main database (the primary) confirms a payment once it is in memory, and saves to disk every 5 seconds.
  It also sends each payment to a second machine, spare (a replica), where the office reads. Ann is about to pay.
play:
  goal: Let the office see Ann's confirmed payment. Then make the payment vanish, with one crash.
  reached:
    all:
      - {write: last, by: ann, outcome: ok}
      - {violated: monotonic_reads, by: office}
      - {replica: main, key: bill, holds: unpaid}
      - {replica: spare, key: bill, holds: unpaid}
  moves: 1
  least: 1
  allow: [{do: crash, for: 1s}]
  turns: [story, data, timers]
  hints:
    - A crash erases the memory. Only the data on disk survives.
    - A replica that restarts gets all its data back from main. But where could main get its data from?
    - Crash main after the payment, but before main saves to disk.
  debrief: |
    main confirmed the payment while it was only in memory, and crashed before saving it. The replica had the payment, but a replica follows its primary.
    At Razorpay, a standby took over, and 5 seconds of payments were missing. Staff restored them by hand.
    In this level, a restart represents that takeover, and the replica loses the payment too. Razorpay's five replicas stopped with errors instead. Saving every 5 seconds is invented.
  never_promised: that a confirmed write is on a disk (durability).
  source: Razorpay, "The day of the RDS Multi-AZ failover" (outage of December 2019), razorpay.com/blog/day-of-rds-multi-az-failover
  cures:
    - {say: Confirm a payment only when the replica has it too, set: [cluster.replication.primary.acks=1]}
    - say: Write each payment to disk before confirming it
      set: [cluster.replication.primary.durability=journal]
      price: Every write waits for the disk. That takes no time in this level, but it does on a real machine.
    - {say: Send copies ten times as fast, set: [network.latency=20ms]}
seed: 1
cluster:
  replicas: [main, spare]
  replication: {primary: {acks: 0, durability: {snapshot: 5s}}}
network: {latency: 200ms}
clients: [{name: ann, at: main}, {name: office, at: spare}]
data: {bill: unpaid}
script:
  - pause: 1s
  - write: {by: ann, key: bill, value: paid}
  - pause: 2s
  - read: {by: office, key: bill}
  - pause: 3s
  - read: {by: ann, key: bill}
  - pause: 3s
  - read: {by: office, key: bill}
expect: [{lost_writes: 0}, {read: last, returns: paid}]

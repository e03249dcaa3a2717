# says: b→a ack: partition 1 stopped it
# says: c→a ack: partition 1 stopped it
# says: partition 1 healed; it had stopped 2 messages
title: The line of a dropped acknowledgement names the partition, and the heal counts these messages
data: {x: tea}
script:
  - write: {key: x, value: jam, level: quorum}
  - {isolate: a, after: 100ms}
  - {heal: all, after: 100ms}
expect: [{timed_out: 1}]
# category: Partition, a | all others
# category: MessageDropped, stopped it
# category: Healed, partition 1 healed

# says: a→c jam (v2): partition 1 stopped it
# says: a→c gossip with jam (v2): partition 1 stopped it
# says: b→c gossip with jam (v2): partition 1 stopped it
# never says: c→a
# never says: c→b
# never says: gossip:
# never says: gossip with tea
title: Dropped gossip has a line only if it carried a write that its receiver lacks
cluster: {replication: {leaderless: {anti_entropy: {every: 500ms, fan_out: 2}}}}
data: {x: tea}
script:
  - isolate: c
  - {write: {key: x, value: jam}, after: 1s}
  - pause: 1s
expect: [{replica: c, key: x, holds: tea}]
# category: MessageDropped, gossip with jam

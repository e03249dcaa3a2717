# says: A partition kept x = "jam" (v2) from reaching replica c
# category: MessageDropped, anti-entropy message with x = "jam" (v2) on its way from replica a to replica c
# category: MessageDropped, anti-entropy message with x = "jam" (v2) on its way from replica b to replica c
# category: None, on its way from replica c
# category: None, anti-entropy message on its way
# category: None, anti-entropy message with x = "tea"
title: Dropped gossip has a line only if it carried a write that its receiver lacks
cluster: {replication: {leaderless: {anti_entropy: {every: 500ms, fan_out: 2}}}}
data: {x: tea}
script:
  - isolate: c
  - {write: {key: x, value: jam}, after: 1s}
  - pause: 1s
expect: [{replica: c, key: x, holds: tea}]

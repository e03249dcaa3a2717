# says: without an earlier write?
# says: At 600 ms: Replica c stored question
# says: c is STALE
# says: --set 'every_client.guarantees=[monotonic_writes]'
title: A write that overtakes an earlier one breaks monotonic writes, and that guarantee is its fix
network: {latency: 5ms, links: [{from: a, to: c, latency: 600ms}]}
script:
  - write: {key: question, value: why, at: a}
  - {write: {key: reply, value: because, at: b}, after: 50ms}
  - pause: 1s
expect: [{violated: monotonic_writes}]

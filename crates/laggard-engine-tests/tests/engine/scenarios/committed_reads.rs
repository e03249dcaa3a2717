//! Eventual reads under DynamoDB return committed writes.

use crate::scenarios::support::play_with_many_seeds;

/// The pause is much shorter than the period of the leader's pings.
#[test]
fn every_member_shows_a_write_soon_after_its_commit() {
    for replicas in 2..=5 {
        play_with_many_seeds(&format!(
            "title: Committed reads
system: dynamodb
cluster: {{replicas: {replicas}}}
network: {{latency: 10ms}}
clients: [{{name: writer, at: a}}, {{name: reader, at: b}}]
data: {{stock: 5}}
script:
  - write: {{by: writer, key: stock, value: 4}}
  - pause: 35ms
  - read: {{by: reader, key: stock}}
    claim: {{read: last, returns: 4}}
"
        ));
    }
}

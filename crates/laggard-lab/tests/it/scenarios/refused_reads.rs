//! Replicas of a primary that refuse reads for a while.

use crate::scenarios::support::play_with_many_seeds;

#[test]
fn a_member_that_is_cut_off_refuses_reads_after_the_election_timeout() {
    for fault in ["isolate: b", "cut: {from: a, to: b}"] {
        play_with_many_seeds(&format!(
            "title: No reads without a primary
cluster: {{replication: {{primary: {{election: {{timeout: 5s}}, cut_off: refuse, priorities: {{b: 0}}}}}}}}
data: {{price: 3}}
script:
  - pause: 20s
  - {fault}
  - pause: 2s
  - read: {{key: price, at: b}}
    claim: {{read: last, returns: 3}}
  - pause: 3500ms
  - read: {{key: price, at: b}}
    claim: {{read: last, outcome: error}}
  - read: {{key: price, at: c}}
    claim: {{read: last, returns: 3}}
  - heal: all
  - pause: 20s
  - read: {{key: price, at: b}}
    claim: {{read: last, returns: 3}}
"
        ));
    }
}

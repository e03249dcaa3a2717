//! Replica sets whose members elect their primary, under the rules that no single system adds to.

use crate::scenarios::support::play_with_many_seeds;

#[test]
fn a_member_with_a_new_disk_gets_the_initial_values() {
    for protocol in ["primary: {election: members}", "multi_region: {}"] {
        play_with_many_seeds(&format!(
            "title: A new disk
cluster: {{replicas: [a, b, c], replication: {{{protocol}}}}}
data: {{stock: 5}}
script: [destroy: b, restart: b, pause: 10s]
expect: [{{replica: b, key: stock, holds: 5}}, converged]
"
        ));
    }
}

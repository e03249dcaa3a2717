//! The list of all spreading writes, which keeps verdicts fast in a run with thousands of keys.

use std::sync::Arc;

use laggard_sim::{EventKind, Seed, Simulation};
use laggard_testkit::{UnlessHalted as _, scenario};

#[test]
fn the_list_of_spreading_writes_agrees_with_the_answer_for_each_write() {
    for cluster in [
        "cluster: {conflicts: siblings, replication: {leaderless: {anti_entropy: {every: 300ms}}}}",
        "cluster: {replication: {leaderless: {replicate: gossip, anti_entropy: {every: 300ms}}}}",
        "cluster: {replication: {chain: {}}}",
        "system: redis",
        "system: dynamodb-global",
        "system: postgres",
        "system: mariadb",
    ] {
        let yaml = format!(
            "title: T\n{cluster}\nnetwork: {{latency: 100ms, loss: 10%}}\nworkload: {{keys: 5}}"
        );
        let mut simulation = Simulation::new(Arc::new(scenario(&yaml)), Seed(1));
        let mut versions = Vec::new();
        let mut facts = Vec::new();
        let mut found = 0;
        while versions.len() < 20 && simulation.step(&mut facts).unless_halted() {
            for fact in facts.drain(..) {
                if let EventKind::Accepted { version, .. } = fact.kind {
                    versions.push(version);
                }
            }
            let spreading = simulation.spreading_writes();
            for version in &versions {
                let is_listed = spreading.contains(&version.id);
                assert_eq!(is_listed, simulation.is_spreading(version), "{cluster}");
            }
            found += spreading.len();
        }
        assert!(found > 0, "{cluster}");
    }
}

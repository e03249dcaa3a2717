//! Blocking read repair keeps quorum reads from going back, and no operation is answered twice.

use std::collections::BTreeMap;

use laggard_sim::{EventKind, action::ConsistencyLevel::Quorum};
use laggard_testkit::{
    generate::{Protocols, for_plans},
    sampled,
};
use proptest::prelude::*;

use crate::laws::{examples::three_holding_old, facts::all_facts};

/// Leaves a partial write at replica a and reads it there. Then crashes that replica and reads at
/// the other two. Returns the results of both reads.
fn partial_then_gone(repair: &str, asks: &str) -> Vec<String> {
    let mut cluster = three_holding_old(&format!("read_repair: {repair}, asks: {asks}"));
    cluster.isolate("a");
    cluster.write("partial").at("a").level(Quorum).send();
    cluster.wait_ms(3_000);
    cluster.heal();
    cluster.read().at("a").level(Quorum).send();
    cluster.wait_ms(1_000);
    cluster.crash("a");
    cluster.read().at("b").level(Quorum).send();
    cluster.wait_ms(1_000);
    cluster.values_read()
}

#[test]
fn blocking_repair_keeps_quorum_reads_from_going_back_and_without_they_do() {
    for asks in ["all", "exactly"] {
        assert_eq!(partial_then_gone("off", asks), ["partial", "old"]);
        assert_eq!(partial_then_gone("blocking", asks), ["partial", "partial"]);
    }
}

#[test]
fn no_operation_is_answered_twice() {
    for_plans(Protocols::Any, sampled(150), 0..=60, |plan| {
        let mut answers: BTreeMap<_, u32> = BTreeMap::new();
        for fact in all_facts(&plan) {
            if let EventKind::Answered { op, .. } = fact.kind {
                *answers.entry(op).or_default() += 1;
            }
        }
        prop_assert!(answers.values().all(|times| *times == 1), "{:?}", answers);
        Ok(())
    });
}

//! Blocking read repair keeps quorum reads from going back, and no operation is answered twice.

use std::collections::BTreeMap;

use laggard_sim::{
    EventKind, KeyId,
    action::{Command, ConsistencyLevel, HealTarget, ReadRepair, ReadTargets},
    data::Value,
    scenario::Scenario,
};
use laggard_testkit::{
    generate::{Move, Protocols, for_plans},
    sampled,
};
use proptest::prelude::*;

use crate::laws::schedule::{
    all_facts, crash, isolate, leaderless_policy, plan_of, read, values_read, wait_ms, write,
};

/// Leaves a partial write at replica 0 and reads it there. Then crashes that replica and reads at
/// the other two. Returns the results of both reads.
fn partial_then_gone(repair: ReadRepair, asks: ReadTargets) -> Vec<Vec<String>> {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    leaderless_policy(&mut scenario).read_repair = repair;
    leaderless_policy(&mut scenario).asks = asks;
    let moves = vec![
        isolate(0),
        Move::Apply(write(0, "partial", ConsistencyLevel::Quorum)),
        wait_ms(3_000),
        Move::Apply(Command::Heal(HealTarget::All)),
        Move::Apply(read(0, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
        crash(0),
        Move::Apply(read(1, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
    ];
    values_read(&all_facts(&plan_of(scenario, moves)))
}

#[test]
fn blocking_repair_keeps_quorum_reads_from_going_back_and_without_they_do() {
    for asks in [ReadTargets::All, ReadTargets::Exactly] {
        assert_eq!(
            partial_then_gone(ReadRepair::Off, asks),
            [["partial"], ["old"]]
        );
        assert_eq!(
            partial_then_gone(ReadRepair::Blocking, asks),
            [["partial"], ["partial"]]
        );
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

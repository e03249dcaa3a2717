//! Checks the claim that a cluster will never converge, and the fix that is suggested with it. Each
//! claim is tested by running a copy of the simulation from that moment.

use std::{collections::BTreeMap, sync::Arc};

use laggard_explain::{
    diagnosis::{Diagnosis, RepairPlan},
    why_never,
};
use laggard_run::Timeline;
use laggard_sim::{
    SimDuration, Simulation,
    action::{
        AntiEntropySchedule, Command, HealTarget, NodeFault, SettingChange, WritePropagation,
    },
};
use laggard_testkit::{
    UnlessHalted as _, expect_at_least,
    generate::{FailoverKind, Family, Move, Plan, for_plans, play_move},
    sampled,
};
use proptest::{prelude::*, test_runner::TestCaseError};

use super::CONVERGED;
use crate::laws::{
    assumptions::durable,
    examples::{example, three_empty},
    experiments::all_fixes,
};

/// Returns true if a copy of the simulation converges within this time after the commands.
fn converges_after(simulation: &Simulation, commands: &[Command], within: SimDuration) -> bool {
    let mut copy = simulation.clone();
    let mut facts = Vec::new();
    for command in commands {
        // A command is refused if the fault that it would undo is absent.
        let _ = copy.apply(command, &mut facts);
    }
    let end = copy.position().time + within;
    while !copy.converged() && copy.next_at().is_some_and(|at| at <= end) {
        copy.step(&mut facts).unless_halted();
        facts.clear();
    }
    copy.converged()
}

/// Asserts that the cluster will not converge by itself, and returns the commands that the
/// diagnosis suggests.
pub(super) fn suggested_commands(timeline: &Timeline) -> Vec<Command> {
    assert!(why_never(&CONVERGED, timeline).is_some());
    match Diagnosis::for_convergence(timeline).finish().repair {
        Some(RepairPlan::Commands(commands, _)) => commands,
        _ => Vec::new(),
    }
}

/// Checks that the cluster does not converge by itself within `span`, and that the suggested fix
/// works. Returns the names of the suggested commands.
fn check_diagnosis(timeline: &Timeline, span: SimDuration) -> Result<String, TestCaseError> {
    let simulation = timeline.simulation();
    prop_assert!(
        !converges_after(simulation, &[], span),
        "they came to agree by themselves"
    );

    let remedy = Diagnosis::for_convergence(timeline).finish().repair;
    match &remedy {
        Some(RepairPlan::Commands(commands, after)) => {
            prop_assert!(
                converges_after(simulation, commands, *after),
                "{:?}",
                remedy
            );
            let name = |command: &Command| {
                format!("{command:?}")
                    .split(['(', ' '])
                    .next()
                    .unwrap_or_default()
                    .to_owned()
            };

            Ok(commands.iter().map(name).collect::<Vec<_>>().join(" "))
        }
        Some(RepairPlan::Nothing) => {
            prop_assert!(
                !converges_after(simulation, &all_fixes(simulation), span),
                "something helps"
            );
            Ok("nothing".into())
        }
        _ => Err(TestCaseError::fail(format!("{remedy:?}"))),
    }
}

/// Plays the plan, and checks the diagnosis after every `every` moves and at the end. Counts the
/// fixes in `suggestions`.
fn check_along_plan(
    plan: &Plan,
    every: usize,
    span: SimDuration,
    suggestions: &mut BTreeMap<String, u32>,
) -> Result<(), TestCaseError> {
    let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
    for (index, step) in plan.moves.iter().enumerate() {
        play_move(&mut timeline, step);
        if index % every == every - 1 || index + 1 == plan.moves.len() {
            // Let the messages in flight arrive first.
            play_move(&mut timeline, &Move::Advance(SimDuration::secs(3)));
            if timeline.simulation().converged() {
                continue;
            }
            if why_never(&CONVERGED, &timeline).is_some() {
                let suggestion = check_diagnosis(&timeline, span)?;
                *suggestions.entry(suggestion).or_default() += 1;
            }
        }
    }
    Ok(())
}

#[test]
fn never_converges_is_true_of_leaderless_clusters_and_the_suggested_fix_works() {
    let mut suggestions = BTreeMap::new();
    for_plans(Family::Leaderless, sampled(300), 0..=40, |mut plan| {
        plan.scenario.workload = None;
        check_along_plan(&plan, 8, SimDuration::secs(120), &mut suggestions)
    });

    // These plans have no anti-entropy. Some of them have retransmission, hints or read repair.
    for_plans(Family::Leaderless, sampled(300), 0..=40, |mut plan| {
        plan.scenario.workload = None;
        plan.scenario.settings.propagation = WritePropagation::Direct;
        plan.scenario.settings.anti_entropy = AntiEntropySchedule::Off;
        plan.moves.retain(|step| {
            !matches!(
                step,
                Move::Apply(Command::Set(SettingChange::AntiEntropy(_)))
            )
        });
        check_along_plan(&durable(plan), 8, SimDuration::secs(120), &mut suggestions)
    });

    expect_at_least(suggestions.len(), 8, "kinds of suggestion");
    expect_at_least(suggestions.values().sum::<u32>(), 150, "suggestions");
}

#[test]
fn never_converges_is_true_of_replica_sets_and_the_suggested_fix_works() {
    for kind in [
        FailoverKind::Manual,
        FailoverKind::Monitors,
        FailoverKind::Members,
    ] {
        let mut suggestions = BTreeMap::new();
        for_plans(Family::ReplicaSet(kind), sampled(60), 0..=30, |plan| {
            check_along_plan(&plan, 16, SimDuration::secs(600), &mut suggestions)
        });
        expect_at_least(suggestions.len(), 3, "kinds of suggestion");
        expect_at_least(suggestions.values().sum::<u32>(), 15, "suggestions");
    }
}

/// If the primary is missing or unreachable, the diagnosis names the command that restores
/// replication.
#[test]
fn a_replica_set_without_a_primary_says_what_would_make_one() {
    let manual = "cluster: {replication: {primary: {}}}";
    let elected = "cluster: {replication: {primary: {election: {timeout: 2s}}}}";

    let mut cluster = example(manual);
    cluster.crash("c");
    cluster.wait_ms(500);
    cluster.write("jam").at("a").send();
    cluster.wait_ms(500);
    cluster.crash("a");
    cluster.wait_ms(500);
    cluster.restart("c");
    cluster.wait_ms(30_500);
    assert_eq!(
        suggested_commands(&cluster.run),
        [Command::Fault(NodeFault::Restart, cluster.node("a"))]
    );

    let mut cluster = example(elected);
    cluster.crash("c");
    cluster.wait_ms(500);
    cluster.write("jam").at("a").send();
    cluster.wait_ms(500);
    cluster.crash("b");
    cluster.wait_ms(30_500);
    assert_eq!(
        suggested_commands(&cluster.run),
        [Command::Fault(NodeFault::Restart, cluster.node("c"))]
    );

    for preset in [elected, manual] {
        let mut cluster = example(preset);
        cluster.cut("a", "c");
        cluster.wait_ms(500);
        cluster.write("jam").at("a").send();
        cluster.wait_ms(500);
        cluster.cut("a", "b");
        cluster.wait_ms(500);
        cluster.cut("b", "c");
        cluster.wait_ms(30_500);
        assert_eq!(
            suggested_commands(&cluster.run),
            [Command::Heal(HealTarget::All)]
        );
    }
}

/// Only the crashed replica has the tombstone. After its restart it purges the tombstone, and the
/// replicas are equal.
#[test]
fn convergence_may_wait_for_the_purge_of_a_tombstone() {
    let mut cluster = three_empty("tombstones: {gc_grace: 10s, compact_every: 1s}");
    cluster.isolate("c");
    cluster.delete().at("c").send();
    cluster.wait_ms(1_000);
    cluster.crash("c");
    cluster.heal();
    cluster.wait_ms(5_000);
    assert_eq!(
        suggested_commands(&cluster.run),
        [Command::Fault(NodeFault::Restart, cluster.node("c"))]
    );

    cluster.restart("c");
    cluster.wait_ms(12_000);
    assert!(cluster.simulation().converged(), "all have nothing");
}

//! Compares the ledger with the oracle while replicas join and leave.

use std::collections::BTreeSet;

use laggard_sim::{
    NodeId, RandomPurpose, RandomStream, SimDuration, Simulation,
    action::{Command, MemberChange, NewReplica, WorkloadSwitch},
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, Plan, for_plans},
    sampled,
};
use proptest::prelude::*;

use super::CheckedRun;
use crate::laws::assumptions::durable;

fn any_change(random: &mut RandomStream, simulation: &Simulation) -> MemberChange {
    let node = NodeId::at(random.index(simulation.replicas().len()));
    let new = |bootstrap| NewReplica {
        bootstrap,
        ..simulation.proposed_replica()
    };
    match random.index(8) {
        0 | 1 => MemberChange::Add(new(true).into()),
        2 => MemberChange::Add(new(false).into()),
        3..=5 => MemberChange::Remove { node, force: false },
        6 => MemberChange::Replace(node),
        _ => MemberChange::Cleanup(None),
    }
}

/// Plays the plan with changes of members between its moves, and sends some of its operations and
/// faults to the new replicas. `after` is called after each change.
fn play_with_changes(plan: &Plan, mut after: impl FnMut(&Simulation)) -> CheckedRun {
    let mut checked = CheckedRun::new(plan);
    let mut random = plan.seed.stream(RandomPurpose::Workload, [u64::MAX, 0]);
    for mut step in plan.moves.iter().cloned() {
        let node = NodeId::at(random.index(checked.simulation.replicas().len()));
        match &mut step {
            Move::Apply(Command::Submit(operation)) => {
                operation.node = operation.node.and(Some(node));
            }
            Move::Apply(Command::Fault(_, target))
                if node.index() >= plan.scenario.replicas.len() =>
            {
                *target = node;
            }
            _ => {}
        }
        checked.play(&[step]);
        if random.index(6) == 0 {
            let change = Command::Members(any_change(&mut random, &checked.simulation));
            let pause = SimDuration::millis(random.below(3_000));
            checked.play(&[Move::Apply(change), Move::Advance(pause)]);
            after(&checked.simulation);
        }
    }
    checked
}

#[test]
fn stale_reads_and_convergence_are_judged_as_the_oracle_does() {
    let mut states = BTreeSet::new();
    for_plans(Family::Leaderless, sampled(80), 0..=60, |plan| {
        let checked = play_with_changes(&plan, |simulation| {
            states.extend(
                simulation
                    .node_ids()
                    .map(|node| simulation.membership(node).name()),
            );
        });
        prop_assert!(checked.mistakes.is_empty(), "{:#?}", checked.mistakes);
        Ok(())
    });
    expect_at_least(states.len(), 4, "states of membership");
}

#[test]
fn a_write_is_reported_as_lost_only_if_the_oracle_finds_it_lost() {
    let mut losses = 0;
    for_plans(Family::Leaderless, sampled(60), 0..=60, |plan| {
        let mut checked = play_with_changes(&durable(plan), |_| {});
        checked.play(&[
            Move::Apply(Command::Workload(WorkloadSwitch::Stop)),
            Move::Advance(SimDuration::secs(20)),
        ]);
        let lost = checked.observer.lost(&checked.simulation);
        for loss in checked.ledger.losses(&checked.simulation) {
            losses += 1;
            let is_lost = lost.contains(&loss.write) || checked.observer.doubtful(loss.write);
            prop_assert!(is_lost, "{loss:?} is not lost");
        }
        Ok(())
    });
    expect_at_least(losses, 1, "lost writes");
}

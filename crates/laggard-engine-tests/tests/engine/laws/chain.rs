//! Chain replication under crashes, freezes and partitions. Reads at the tail are linearizable, no
//! acknowledged write is lost, and a server that returns catches up.

use std::sync::Arc;

use laggard_sim::{
    KeyId, NodeId, NodeStatus, OperationOutcome, Seed, SimDuration, Simulation,
    action::{ChainPolicy, Command, ConsistencyLevel, NodeFault, Protocol},
    data::{ConflictResolution, Value},
    scenario::Scenario,
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, Plan, for_plans, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use crate::laws::{
    linearizable::linearizable,
    schedule::{
        all_facts, at_default_level, crash, outcomes, plan_of, read, restart, values_read, wait_ms,
        write,
    },
};

/// Returns a chain of `count` servers. Its master removes a server that is silent for 300 ms.
fn chain(count: u16) -> Scenario {
    let mut scenario = Scenario::with_replicas(usize::from(count));
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    scenario.settings.copies = count;
    scenario.settings.protocol = Protocol::Chain(ChainPolicy {
        timeout: SimDuration::millis(300),
    });
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.settings.timeout = SimDuration::millis(400);
    scenario
}

#[test]
fn a_chain_is_linearizable_under_faults_and_converges() {
    let mut reads = 0;
    let mut writes = 0;
    let mut joined = 0;
    for_plans(Family::Chain, sampled(300), 40..=60, |plan| {
        let mut facts = Vec::new();
        let mut simulation = run(&plan, |_, new| facts.extend_from_slice(new));
        prop_assert!(linearizable(&facts), "no order explains this");
        let mut recovery = laggard_testkit::generate::chain::recovery(&plan.scenario);
        recovery.push(wait_ms(20_000));
        run_moves(&mut simulation, &recovery, |_, new| {
            facts.extend_from_slice(new);
        });
        prop_assert!(
            simulation.settled() && simulation.converged(),
            "{:?}",
            held(&simulation)
        );
        // A final read adds the converged value to the history that is checked.
        run_moves(
            &mut simulation,
            &[
                Move::Apply(at_default_level(read(0, ConsistencyLevel::One))),
                wait_ms(1_000),
            ],
            |_, new| {
                facts.extend_from_slice(new);
            },
        );

        prop_assert!(linearizable(&facts), "an acknowledged write is gone");
        let is_write =
            |outcome: &&OperationOutcome| matches!(outcome, OperationOutcome::Written(_));
        writes += outcomes(&facts).iter().filter(is_write).count();
        reads += values_read(&facts).len();
        if simulation.chain().len() == plan.scenario.replicas.len() {
            joined += 1;
        }
        Ok(())
    });

    expect_at_least(reads, 1_000, "reads");
    expect_at_least(writes, 500, "writes");
    expect_at_least(joined, 1, "chains that are whole again");
}

fn held(simulation: &Simulation) -> Vec<String> {
    let nodes = simulation.node_ids();
    nodes
        .map(|node| format!("{:?}", simulation.held(node, KeyId(0))))
        .collect()
}

#[test]
fn a_chain_settles_whatever_faults_remain() {
    for_plans(Family::Chain, sampled(150), 20..=60, |mut plan| {
        plan.moves.push(wait_ms(20_000));
        let simulation = run(&plan, |_, _| {});
        prop_assert!(simulation.settled(), "{:?}", held(&simulation));
        Ok(())
    });
}

fn chain_order(simulation: &Simulation) -> Vec<u16> {
    simulation.chain().iter().map(|node| node.0).collect()
}

/// Plays the moves on a chain of three. Returns the final state and the values that were read.
fn play_on_three(moves: Vec<Move>) -> (Simulation, Vec<Vec<String>>) {
    let plan: Plan = plan_of(chain(3), moves);
    let facts = all_facts(&plan);
    (run(&plan, |_, _| {}), values_read(&facts))
}

/// Each hop takes 80 ms, so the tail has the write after 160 ms.
#[test]
fn a_write_is_read_once_the_tail_has_it() {
    let early = vec![
        Move::Apply(at_default_level(write(0, "new", ConsistencyLevel::One))),
        wait_ms(100),
        Move::Apply(at_default_level(read(2, ConsistencyLevel::One))),
        wait_ms(500),
    ];
    let (_, values) = play_on_three(early);
    assert_eq!(values, [["old"]], "the head and the second have it by then");
    let late = vec![
        Move::Apply(at_default_level(write(0, "new", ConsistencyLevel::One))),
        wait_ms(161),
        Move::Apply(at_default_level(read(2, ConsistencyLevel::One))),
        wait_ms(500),
    ];
    let (_, values) = play_on_three(late);
    assert_eq!(values, [["new"]]);
}

#[test]
fn a_crashed_server_leaves_the_chain_and_rejoins_as_the_tail() {
    for (dead, left) in [(0, [1, 2]), (1, [0, 2]), (2, [0, 1])] {
        let mut moves = vec![
            Move::Apply(at_default_level(write(0, "new", ConsistencyLevel::One))),
            wait_ms(100),
            crash(dead),
            wait_ms(1_000),
        ];
        let (simulation, _) = play_on_three(moves.clone());
        assert_eq!(chain_order(&simulation), left);
        assert!(
            left.iter()
                .all(|node| simulation.held(NodeId(*node), KeyId(0)).newest().is_some())
        );
        moves.extend([restart(dead), wait_ms(1_000)]);
        let (simulation, _) = play_on_three(moves);
        assert_eq!(chain_order(&simulation), [left[0], left[1], dead]);
        assert!(simulation.converged() && simulation.settled());
    }
}

/// The master needs 300 ms of silence to notice a crash, but a clean shutdown needs no timeout.
#[test]
fn a_server_that_shuts_down_leaves_the_chain_without_a_timeout() {
    for (fault, left) in [
        (NodeFault::Crash, vec![0, 1, 2]),
        (NodeFault::Stop, vec![0, 1]),
    ] {
        let stop = Move::Apply(Command::Fault(fault, NodeId(2)));
        let write = Move::Apply(at_default_level(write(0, "new", ConsistencyLevel::One)));
        let (simulation, _) = play_on_three(vec![stop, write, wait_ms(200)]);
        assert_eq!(chain_order(&simulation), left, "{fault:?}");
    }
}

/// A server that loses its disk and restarts before the master notices must not keep its place in
/// the chain.
#[test]
fn a_lost_disk_is_filled_again_by_the_others() {
    for node in 0..3 {
        let destroy = Move::Apply(Command::Fault(NodeFault::Destroy, NodeId(node)));
        let reads = (0..3).map(|at| Move::Apply(at_default_level(read(at, ConsistencyLevel::One))));
        let mut moves = vec![
            Move::Apply(at_default_level(write(0, "new", ConsistencyLevel::One))),
            wait_ms(400),
            destroy,
            restart(node),
        ];
        moves.push(wait_ms(1_000));
        moves.extend(reads);
        moves.push(wait_ms(500));
        let (simulation, found) = play_on_three(moves);
        assert_eq!(found, [["new"], ["new"], ["new"]]);
        assert!(simulation.converged());
        assert_eq!(simulation.status(NodeId(node)), NodeStatus::Up);
        assert_eq!(chain_order(&simulation).last(), Some(&node));
    }
}

/// Writes come faster than messages travel, so the tail has to wait until the new server has caught
/// up.
#[test]
fn a_server_joins_under_constant_writes() {
    let mut scenario = chain(3);
    scenario.settings.timeout = SimDuration::secs(2);
    let mut moves = vec![crash(1), wait_ms(1_000), restart(1)];
    for number in 0..200 {
        moves.extend([
            Move::Apply(at_default_level(write(
                0,
                &format!("v{number}"),
                ConsistencyLevel::One,
            ))),
            wait_ms(10),
        ]);
    }

    let mut simulation = Simulation::new(Arc::new(scenario), Seed(5));
    let mut facts = Vec::new();
    run_moves(&mut simulation, &moves, |_, new| {
        facts.extend_from_slice(new);
    });
    assert_eq!(chain_order(&simulation), [0, 2, 1]);

    run_moves(&mut simulation, &[wait_ms(2_000)], |_, new| {
        facts.extend_from_slice(new);
    });
    let written = outcomes(&facts)
        .iter()
        .filter(|outcome| matches!(outcome, OperationOutcome::Written(_)))
        .count();
    assert_eq!(written, 200, "each is answered");
}

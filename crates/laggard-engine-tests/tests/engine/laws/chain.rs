//! Chain replication under crashes, freezes and partitions. Reads at the tail are linearizable, no
//! acknowledged write is lost, and a server that returns catches up.

use laggard_sim::{
    KeyId, NodeId, NodeStatus, OperationOutcome, SimDuration, Simulation,
    action::{ConsistencyLevel, NodeFault, SettingChange},
};
use laggard_testkit::{
    Cluster, expect_at_least,
    generate::{Family, Move, for_plans, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use crate::laws::{
    examples::example,
    facts::{outcomes, values_read},
    linearizable::linearizable,
    plan_parts::{at_default_level, read, wait_ms},
};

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

fn chain_order(cluster: &Cluster) -> Vec<&str> {
    let simulation = cluster.simulation();
    let name = |node: &NodeId| &*simulation.replicas()[node.index()].name;
    simulation.chain().iter().map(name).collect()
}

/// Starts the chain a, b, c, which holds `old`. Its clients give up after 400 ms.
fn chain_of_three() -> Cluster {
    let mut cluster = example("data: {x: old}\ncluster: {replication: {chain: {timeout: 300ms}}}");
    cluster.set(SettingChange::Timeout(SimDuration::millis(400)));
    cluster
}

/// Each hop takes 80 ms, so the tail has the write after 160 ms.
#[test]
fn a_write_is_read_once_the_tail_has_it() {
    let read_after = |millis| {
        let mut cluster = chain_of_three();
        cluster.write("new").at("a").send();
        cluster.wait_ms(millis);
        cluster.read().at("c").value()
    };
    assert_eq!(read_after(100), "old", "only a and b have it by then");
    assert_eq!(read_after(161), "new");
}

#[test]
fn a_crashed_server_leaves_the_chain_and_rejoins_as_the_tail() {
    for (dead, left) in [("a", ["b", "c"]), ("b", ["a", "c"]), ("c", ["a", "b"])] {
        let mut cluster = chain_of_three();
        cluster.write("new").at("a").send();
        cluster.wait_ms(100);
        cluster.crash(dead);
        cluster.wait_ms(1_000);
        assert_eq!(chain_order(&cluster), left);
        assert!(left.iter().all(|name| !cluster.held(*name, "x").is_empty()));

        cluster.restart(dead);
        cluster.wait_ms(1_000);
        assert_eq!(chain_order(&cluster), [left[0], left[1], dead]);
        assert!(cluster.simulation().converged() && cluster.simulation().settled());
    }
}

/// The master needs 300 ms of silence to notice a crash, but a clean shutdown needs no timeout.
#[test]
fn a_server_that_shuts_down_leaves_the_chain_without_a_timeout() {
    for (fault, left) in [
        (NodeFault::Crash, vec!["a", "b", "c"]),
        (NodeFault::Stop, vec!["a", "b"]),
    ] {
        let mut cluster = chain_of_three();
        cluster.fault(fault, "c");
        cluster.write("new").at("a").send();
        cluster.wait_ms(200);
        assert_eq!(chain_order(&cluster), left, "{fault:?}");
    }
}

/// A server that loses its disk and restarts before the master notices must not keep its place in
/// the chain.
#[test]
fn a_lost_disk_is_filled_again_by_the_others() {
    for server in ["a", "b", "c"] {
        let mut cluster = chain_of_three();
        cluster.write("new").at("a").send();
        cluster.wait_ms(400);
        cluster.destroy(server);
        cluster.restart(server);
        cluster.wait_ms(1_000);
        for asked in ["a", "b", "c"] {
            cluster.read().at(asked).send();
        }
        cluster.wait_ms(500);

        assert_eq!(cluster.values_read(), ["new"; 3]);
        let simulation = cluster.simulation();
        assert!(simulation.converged());
        assert_eq!(simulation.status(cluster.node(server)), NodeStatus::Up);
        assert_eq!(chain_order(&cluster).last(), Some(&server));
    }
}

/// Writes come faster than messages travel, so the tail has to wait until the new server has caught
/// up.
#[test]
fn a_server_joins_under_constant_writes() {
    let mut cluster = chain_of_three();
    cluster.set(SettingChange::Timeout(SimDuration::secs(2)));
    cluster.crash("b");
    cluster.wait_ms(1_000);
    cluster.restart("b");
    for number in 0..200 {
        cluster.write(&format!("v{number}")).at("a").send();
        cluster.wait_ms(10);
    }
    assert_eq!(chain_order(&cluster), ["a", "c", "b"]);

    cluster.wait_ms(2_000);
    let written = cluster
        .outcomes()
        .into_iter()
        .filter(OperationOutcome::is_ok);
    assert_eq!(written.count(), 200, "each is answered");
}

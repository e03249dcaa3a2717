//! What an explanation says about replication agrees with what becomes of the next write.

use laggard_explain::replication_state::{ReplicationState, Stoppage};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, SimDuration,
    action::{ClientOperation, Command, KeyOperation, WorkloadSwitch},
    data::Value,
};
use laggard_testkit::{
    UnlessHalted as _, expect_at_least,
    generate::{Protocols, for_plans},
    runs,
};
use proptest::prelude::*;

const KEY: KeyId = KeyId(0);

#[test]
fn the_next_write_reaches_a_replica_that_replicates_and_none_that_is_stopped() {
    let mut replicating = 0;
    let mut stopped = 0;
    for_plans(Protocols::Any, runs(60, 2_000), 5..=30, |plan| {
        let mut run = plan.play();
        let Some(primary) = run.simulation().primaries().next() else {
            return Ok(());
        };
        let _ = run.apply(
            Command::Workload(WorkloadSwitch::Stop),
            CommandSource::Program,
        );
        let before = states(&run);
        let op = run.simulation().next_op();
        let write = ClientOperation {
            node: Some(primary),
            ..ClientOperation::new(ClientId(0), KEY, KeyOperation::write(Value::Number(4711)))
        };
        if run
            .apply(Command::Submit(write), CommandSource::Program)
            .is_err()
        {
            return Ok(());
        }
        let end = run.position().time + SimDuration::secs(30);
        run.advance_to(end).unless_halted();
        let simulation = run.simulation();
        let write = run.history().operation(op);
        let Some(accepted) = write.and_then(|write| write.accepted.as_ref()) else {
            return Ok(());
        };
        let version = &accepted.version;
        let shows = |node| simulation.held(node, KEY).contains(version);
        for (node, state) in states(&run).into_iter().filter(|it| before.contains(it)) {
            match state {
                ReplicationState::Follows(source, None)
                    if shows(source) && simulation.settled() =>
                {
                    let has_it = shows(node) || simulation.hiding(version).any(|it| it == node);
                    // A binary log can leave a commit out without an error.
                    prop_assert!(has_it || simulation.settings().has_binlog(), "{node:?}");
                    replicating += 1;
                }
                // Some of the log may still get through to such a replica.
                ReplicationState::Follows(_, Some(Stoppage::Disconnected | Stoppage::Unheard)) => {}
                ReplicationState::Follows(_, Some(stoppage))
                    if Some(node) != write.and_then(|it| it.coordinator) =>
                {
                    prop_assert!(!shows(node), "{node:?} {stoppage:?}");
                    stopped += 1;
                }
                _ => {}
            }
        }
        Ok(())
    });
    expect_at_least(replicating, 100, "replicas that replicate");
    expect_at_least(stopped, 10, "replicas that are stopped");
}

fn states(run: &Timeline) -> Vec<(NodeId, ReplicationState)> {
    let simulation = run.simulation();
    let state = |node| Some((node, ReplicationState::of(simulation, node)?));
    simulation.node_ids().filter_map(state).collect()
}

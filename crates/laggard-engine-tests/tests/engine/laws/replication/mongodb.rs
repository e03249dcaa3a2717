//! MongoDB's additions under random faults: sync sources, priorities, arbiters and drivers.

use laggard_sim::{
    KeyId, NodeId, SimDuration,
    action::{Command, NodeFault},
    data::ConflictResolution,
};
use laggard_testkit::{
    generate::{FailoverKind, Move, Plan},
    runs,
};
use proptest::prelude::*;

use super::{
    CheckedRun, KEYS, check_convergence, check_majority_writes, for_replica_sets,
    majority_reads::majority_read, nodes,
};

/// Adds a pause in which a delayed shutdown ends, so that the member can be restarted afterwards.
fn with_last_pause(mut plan: Plan) -> Plan {
    for node in (0..plan.scenario.replicas.len()).map(NodeId::at) {
        plan.moves
            .push(Move::Apply(Command::Fault(NodeFault::Thaw, node)));
    }
    plan.moves.push(Move::Advance(SimDuration::secs(16)));
    plan
}

#[test]
fn mongodb_converges_and_keeps_what_a_majority_acknowledged_or_a_majority_read_returned() {
    for_replica_sets(runs(9, 50), FailoverKind::MongoDb, |plan| {
        let plan = with_last_pause(plan);
        let mut checked = CheckedRun::start(&plan.scenario, plan.seed);
        let mut returned = Vec::new();
        for step in &plan.moves {
            checked.play(std::slice::from_ref(step));
            for node in nodes(&checked.simulation) {
                let keys = (0..KEYS).map(KeyId);
                returned
                    .extend(keys.filter_map(|key| majority_read(&checked.simulation, node, key)));
            }
        }
        checked.quiesce();
        check_convergence(&checked)?;
        check_majority_writes(&checked)?;

        let primary = checked.simulation.primaries().next().expect("a primary");
        for version in returned {
            let held = checked.simulation.held(primary, version.key);
            prop_assert!(
                held.reflects(&version, ConflictResolution::LogOrder),
                "{version:?} is gone, although a majority read returned it"
            );
        }
        Ok(())
    });
}

//! Majority reads under random faults, with and without pre-votes, slow full resyncs, and faults of single messages.

use std::sync::Arc;

use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, OperationOutcome, SimDuration, Simulation,
    action::{ClientOperation, Command, ConsistencyLevel, KeyOperation, MessageFault, Protocol},
    data::{ConflictResolution, Version},
};
use laggard_testkit::{generate::FailoverKind, runs};
use proptest::prelude::*;

use super::{CheckedRun, KEYS, for_replica_sets, nodes};

/// Returns the version that a majority read at `node` would return at once, if there is one.
pub(super) fn majority_read(
    simulation: &Simulation,
    node: NodeId,
    key: KeyId,
) -> Option<Arc<Version>> {
    let read = ClientOperation {
        node: Some(node),
        level: Some(ConsistencyLevel::Majority),
        ..ClientOperation::new(ClientId(0), key, KeyOperation::Read)
    };
    let mut facts = Vec::new();
    simulation
        .clone()
        .apply(&Command::Submit(read), &mut facts)
        .expect("a read");
    facts.into_iter().find_map(|fact| match fact.kind {
        EventKind::Answered {
            outcome: OperationOutcome::Found(held),
            ..
        } => held.versions().first().cloned(),
        _ => None,
    })
}

#[test]
fn no_election_rolls_back_what_a_majority_read_returned() {
    for_replica_sets(runs(9, 50), FailoverKind::Members, |mut plan| {
        if let Protocol::Primary(policy) = &mut plan.scenario.settings.protocol {
            policy.pre_vote = plan.seed.0 % 2 == 0;
            policy.sync_duration = SimDuration::secs(plan.seed.0 % 3 * 4);
        }
        let mut checked = CheckedRun::start(&plan.scenario, plan.seed);
        let keys = |node| (0..KEYS).map(move |key| (node, KeyId(key)));
        let places: Vec<_> = nodes(&checked.simulation).flat_map(keys).collect();
        let mut returned = Vec::new();
        let faults = [
            MessageFault::Delay(SimDuration::secs(12)),
            MessageFault::Drop,
            MessageFault::Deliver,
        ];
        for (moves, fault) in plan.moves.chunks(2).zip(faults.into_iter().cycle()) {
            checked.play(moves);
            if let Some(id) = checked
                .simulation
                .messages()
                .map(|message| message.id)
                .min()
            {
                checked.apply(&Command::Message { id, fault });
            }

            returned.extend(
                places
                    .iter()
                    .filter_map(|(node, key)| majority_read(&checked.simulation, *node, *key)),
            );
        }

        checked.quiesce();
        checked.check_no_mistakes()?;
        let simulation = &checked.simulation;
        prop_assert!(simulation.converged());

        let primary = simulation.primaries().next().expect("a primary");
        for version in returned {
            let held = simulation.held(primary, version.key);
            prop_assert!(
                held.reflects(&version, ConflictResolution::LogOrder),
                "{version:?} is gone"
            );
            let newest = majority_read(simulation, primary, version.key).map(|version| version.id);
            prop_assert_eq!(newest, held.newest(), "the commit point has caught up");
        }
        Ok(())
    });
}

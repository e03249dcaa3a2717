//! Majority reads under random faults, with and without pre-votes, slow full resyncs, and faults of single messages.

use std::sync::Arc;

use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, OperationOutcome, SimDuration, Simulation,
    action::{ClientOperation, Command, ConsistencyLevel, KeyOperation, MessageFault, Protocol},
    data::{ConflictResolution, Version},
};
use proptest::prelude::*;

use super::{KEYS, Kind, Watched, for_sets, nodes};

/// Returns the version that a majority read at `node` would return at once, if there is one.
fn majority_read(simulation: &Simulation, node: NodeId, key: KeyId) -> Option<Arc<Version>> {
    let client = ClientId(0);
    let node = Some(node);
    let level = Some(ConsistencyLevel::Majority);
    let read = ClientOperation {
        client,
        node,
        key,
        action: KeyOperation::Read,
        level,
        wait: None,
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
    for_sets(150, 505, Kind::Members, |mut plan| {
        if let Protocol::Primary(policy) = &mut plan.scenario.settings.protocol {
            policy.pre_vote = plan.seed.0 % 2 == 0;
            policy.sync_duration = SimDuration::secs(plan.seed.0 % 3 * 4);
        }
        let mut watched = Watched::new(&plan);
        let keys = |node| (0..KEYS).map(move |key| (node, KeyId(key)));
        let places: Vec<_> = nodes(&watched.simulation).flat_map(keys).collect();
        let mut returned = Vec::new();
        let faults = [
            MessageFault::Delay(SimDuration::secs(12)),
            MessageFault::Drop,
            MessageFault::Deliver,
        ];
        for ((pause, command), fault) in plan.moves.iter().zip(faults.into_iter().cycle()) {
            watched.go_on(*pause);
            watched.give(command);
            if let Some(id) = watched
                .simulation
                .messages()
                .map(|message| message.id)
                .min()
            {
                watched.give(&Command::Message { id, fault });
            }
            returned.extend(
                places
                    .iter()
                    .filter_map(|(node, key)| majority_read(&watched.simulation, *node, *key)),
            );
        }
        watched.calm_down();
        watched.no_mistakes()?;
        let simulation = &watched.simulation;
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

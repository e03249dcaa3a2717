//! What the network did between a client and its replica, at an earlier moment of a run.

use laggard_run::{
    Timeline,
    check::run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    ClientId, EventKind, NodeId, PartitionId, RunPosition,
    action::Command,
    net::{ClientMessage, ClientRoute, PartitionShape},
};

/// Returns true if a command, and not a partition, has dropped a message of `operation`.
pub(crate) fn was_dropped_on_order(run: &Timeline, operation: &RunOperation) -> bool {
    let newest_first = run.fact_log().facts().rev();
    newest_first
        .take_while(|fact| fact.position >= operation.invoked.position)
        .any(|fact| match fact.kind {
            EventKind::ClientMessageDropped {
                op,
                partition: None,
                ..
            } => op == operation.op,
            _ => false,
        })
}

/// Returns the home replica of `client` at `at`. That is the replica to which a command last moved
/// the client, or else the one that it began with, if it had any.
pub(crate) fn home_at(run: &Timeline, client: ClientId, at: RunPosition) -> Option<NodeId> {
    let earlier = run.log().iter().filter(|logged| logged.position < at);
    let moved = earlier.rev().find_map(|logged| match &logged.command {
        Command::SetClient {
            client: other,
            change,
        } if *other == client => change.node,
        _ => None,
    });
    let spec = run.simulation().clients().get(client.index())?;
    moved.or(spec.has_home.then_some(spec.node))
}

/// Returns the partitions that were active at `at`, as far as the history remembers them.
pub(crate) fn partitions_at(
    run: &Timeline,
    at: RunPosition,
) -> Vec<(PartitionId, &PartitionShape)> {
    let mut active = Vec::new();
    let faults = run.history().faults.iter();
    for fault in faults.take_while(|fault| fault.position.position <= at) {
        match &fault.kind {
            FaultKind::Partition { id, shape, .. } => active.push((*id, shape)),
            FaultKind::Healed { id, .. } => active.retain(|(other, _)| other != id),
            _ => {}
        }
    }
    active
}

/// Returns true if a partition dropped the requests or the answers on `route` at `at`.
pub(crate) fn is_blocked(run: &Timeline, route: ClientRoute, at: RunPosition) -> bool {
    partitions_at(run, at).iter().any(|(_, shape)| {
        shape.blocks_client(route, ClientMessage::Request)
            || shape.blocks_client(route, ClientMessage::Answer)
    })
}

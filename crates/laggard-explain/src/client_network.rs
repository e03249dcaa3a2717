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

/// A request or an answer that the network has dropped.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DroppedMessage {
    pub(crate) position: RunPosition,
    pub(crate) client: ClientId,
    /// The replica that the client asked.
    pub(crate) node: NodeId,
    pub(crate) message: ClientMessage,
    /// `None` if a command dropped it.
    pub(crate) partition: Option<PartitionId>,
    /// The position at which the attempt that lost the message began.
    pub(crate) attempt_began: RunPosition,
}

/// Returns the messages that `operation` has lost, the oldest first, as far as the facts of the run
/// still have them.
pub(crate) fn dropped_messages(run: &Timeline, operation: &RunOperation) -> Vec<DroppedMessage> {
    let mut dropped = Vec::new();
    let mut attempt_began = operation.invoked.position;
    let before = attempt_began.step.saturating_sub(1);
    run.fact_log().visit_after(before, |fact| match fact.kind {
        EventKind::WriteRepeated { op, .. } if op == operation.op => attempt_began = fact.position,
        EventKind::ClientMessageDropped {
            op,
            client,
            node,
            message,
            partition,
        } if op == operation.op => dropped.push(DroppedMessage {
            position: fact.position,
            client,
            node,
            message,
            partition,
            attempt_began,
        }),
        _ => {}
    });
    dropped
}

/// Returns the home that `client` had at `at`, or `None` if it had none.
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

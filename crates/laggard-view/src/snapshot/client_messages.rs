//! The requests and answers that the network has dropped, and those that it will drop.

use std::collections::BTreeMap;

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{EventKind, NodeId, OperationId, PartitionId, RunPosition, net::ClientMessage};

use crate::snapshot::MaskedSnapshot;

/// The number of recent facts that are searched.
const SEARCHED_FACTS: usize = 8_192;

/// The latest thing that has happened between a client and its replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConnectionEvent {
    Dropped(ClientDrop),
    SentAgain,
    ReadBack,
}

/// The loss of a request or an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ClientDrop {
    pub(crate) message: ClientMessage,
    pub(crate) position: RunPosition,
    /// The partition that dropped the message, or `None` if a command did.
    pub(crate) partition: Option<PartitionId>,
}

/// Returns the latest event of each recent operation that has had one.
pub(super) fn connection_events(timeline: &Timeline) -> BTreeMap<OperationId, ConnectionEvent> {
    let mut events = BTreeMap::new();
    for fact in timeline.fact_log().facts().rev().take(SEARCHED_FACTS) {
        let (op, event) = match fact.kind {
            EventKind::ClientMessageDropped {
                op,
                message,
                partition,
                ..
            } => {
                let dropped = ClientDrop {
                    message,
                    position: fact.position,
                    partition,
                };
                (op, ConnectionEvent::Dropped(dropped))
            }
            EventKind::WriteRepeated { op, .. }
            | EventKind::ReadRepeated { op, .. }
            | EventKind::Redirected { op, .. } => (op, ConnectionEvent::SentAgain),
            EventKind::ReadBack { op, .. } => (op, ConnectionEvent::ReadBack),
            _ => continue,
        };
        events.entry(op).or_insert(event);
    }
    events
}

impl MaskedSnapshot {
    /// Returns the replica at which an operation is shown. That is the one which its client asked
    /// last, unless a partition has kept the two apart. It is then shown beside its client.
    pub fn replica_of_operation(&self, operation: &RunOperation) -> Option<NodeId> {
        let contact = *operation.contacts.last()?;
        if self.recent.lost_message(operation).is_some()
            && let Some(clients_replica) = self.replica_of_client(operation.client)
            && self.view.has_wall(clients_replica, contact)
        {
            return Some(clients_replica);
        }
        Some(contact)
    }
}

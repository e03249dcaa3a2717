//! Where an application sends its requests, wherever its clients are.

use crate::{action::OperationKind, base::NodeId};

/// Overrides the replica that an operation names or that its client's route chooses. The client
/// stays where it is, so its request may have to cross a partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Destinations {
    /// The destination of all reads, if they have one.
    pub reads: Option<Destination>,
    /// The destination of all writes, if they have one.
    pub writes: Option<Destination>,
}

/// Where the operations of one kind go.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Destination {
    /// To this replica.
    Replica(NodeId),
    /// To the replica that the client's route chooses.
    Routed,
}

impl Destinations {
    /// Returns the destination of the operations of this kind.
    #[inline]
    pub fn of(self, kind: OperationKind) -> Option<Destination> {
        match kind {
            OperationKind::Read => self.reads,
            OperationKind::Write => self.writes,
        }
    }
}

impl Destination {
    /// Returns the replica, or `None` if a route chooses it.
    pub fn replica(self) -> Option<NodeId> {
        match self {
            Self::Replica(node) => Some(node),
            Self::Routed => None,
        }
    }
}

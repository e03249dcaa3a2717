//! The two ends of a connection between a replica and its primary, and the timers of a member.

use super::ReplicationId;
use crate::base::{NodeId, OperationId, SimTime};

/// The number of a connection, unique for the replica that opens it.
pub(super) type ConnectionId = u64;

/// A connection, and the member at its other end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PeerLink {
    pub(super) node: NodeId,
    pub(super) connection: ConnectionId,
}

/// A primary's record of a replica that follows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Follower {
    pub(super) node: NodeId,
    /// `None` if the follower copies from another replica, which passes its reports on.
    pub(super) connection: Option<ConnectionId>,
    /// The data set that the replica was sent when the connection began.
    pub(super) replid: ReplicationId,
    /// The offset that the replica has acknowledged.
    pub(super) acked: u64,
    /// False while `acked` is only the offset at which the connection began.
    pub(super) has_acked: bool,
    /// When its last acknowledgement came.
    pub(super) last_heard: SimTime,
}

impl Follower {
    /// Returns the link on which the follower gets the log, unless it copies from another replica.
    pub(super) fn link(&self) -> Option<PeerLink> {
        Some(PeerLink {
            node: self.node,
            connection: self.connection?,
        })
    }
}

/// Returns the index of the item about `node`. That is quick if the items are sorted by node, as
/// they are unless a region lists its members in another order, or a member has returned.
pub(super) fn index_of<T>(
    node: NodeId,
    items: &[T],
    node_of: impl Fn(&T) -> NodeId,
) -> Option<usize> {
    let index = items.binary_search_by_key(&node, &node_of).ok();
    index.or_else(|| items.iter().position(|item| node_of(item) == node))
}

/// The state of a replica's connection to its primary.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ConnectionState {
    /// The replica has no connection.
    #[default]
    Down,
    /// The replica has asked the primary, and waits for the answer.
    Connecting {
        /// The number of the connection.
        connection: ConnectionId,
    },
    /// The primary has answered, and streams its writes.
    Up {
        /// The number of the connection.
        connection: ConnectionId,
    },
}

impl ConnectionState {
    pub(super) fn has_connection(self, connection: ConnectionId) -> bool {
        self == Self::Connecting { connection } || self == Self::Up { connection }
    }
}

/// A timer of a member of a replica set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberTimer {
    /// The periodic run: acknowledge, ping, reconnect.
    Cron,
    /// The monitor's periodic run.
    Monitor,
    /// Stand for election if no primary has been in contact.
    Election,
    /// Stand for election if the primary still has a lower priority.
    Takeover,
    /// This write has waited long enough for replicas.
    WaitTimeout(OperationId),
    /// Write a snapshot to disk.
    Snapshot,
    /// Begin to copy all data for the replicas that asked for it.
    FullResync,
    /// Send the copies that are complete.
    FullResyncDone,
    /// Ask more replicas for this read.
    RetryRead(OperationId),
}

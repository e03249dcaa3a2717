//! The messages that only MongoDB's members send.

use crate::{
    base::NodeId,
    protocol::{
        MessageHeader, MessageKind,
        message_info::channel,
        primary::{link::ConnectionId, psync::LastEntry},
    },
};

/// A message that only MongoDB's members send.
#[derive(Debug, Clone, Copy)]
pub enum MongoMessage {
    /// The state of a member that is not the primary.
    Heartbeat { heartbeat: Heartbeat, round: u64 },
    /// A secondary passes on the acknowledgement of a member that copies from it.
    Progress(RelayedAck),
    /// The answer to `Psync` if the log no longer reaches back far enough.
    TooStale { connection: ConnectionId },
}

/// The report that `member` has the log of the primary of `term` up to `offset`.
#[derive(Debug, Clone, Copy)]
pub struct RelayedAck {
    pub(super) member: NodeId,
    pub(super) term: u64,
    pub(super) offset: u64,
    /// The number of members that have passed the report on.
    pub(super) hops: usize,
}

impl MongoMessage {
    pub(in crate::protocol::primary) fn header(&self) -> MessageHeader {
        let (kind, own_cause) = match self {
            Self::Heartbeat { round, .. } => (MessageKind::Heartbeat, Some(*round)),
            Self::Progress(_) => (MessageKind::StreamAck, None),
            Self::TooStale { connection } => (MessageKind::Reset, Some(*connection)),
        };
        MessageHeader {
            own_cause,
            ..MessageHeader::on_channel(channel::REPLICATION, kind)
        }
    }
}

/// The state of a member that is not the primary.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Heartbeat {
    pub(super) term: u64,
    pub(super) last: LastEntry,
    /// The oldest offset from which the sender can pass its log on.
    pub(super) backlog_start: u64,
    /// The end of the sender's log.
    pub(super) offset: u64,
    pub(super) commit_point: Option<u64>,
    /// The connection on which the receiver copies from the sender, if it does.
    pub(super) connection: Option<ConnectionId>,
    /// True if the sender may pass its log on.
    pub(super) has_usable_data: bool,
    /// True if the sender is in direct contact with a primary.
    pub(super) hears_primary: bool,
}

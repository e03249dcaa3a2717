//! The messages between the regions of one table, and between the members of one region for its
//! reads.
//!
//! ```text
//! leader of eu                 leader of us
//!    │ ── Resync ───────────────► │   I have your writes up to this position
//!    │ ◄─────── Writes, Writes … ─│   the writes that a majority in us has, in log order
//!    │ ◄──────────────── Ping ─── │   every second
//!    │ ── Ack ──────────────────► │   every second, and at once if a write waits for it
//! ```

use std::sync::Arc;

use crate::{
    base::{KeyId, NodeId, OperationId, WriteId},
    data::{KeyState, Version},
    protocol::{MessageHeader, MessageKind, message_info::channel},
};

use super::super::ConnectionId;

/// A position in the log of a region: an offset, and the entry that ends there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LogPosition {
    pub offset: u64,
    /// The write that ends at `offset`, or `None` at the beginning of the log.
    pub write: Option<WriteId>,
}

/// The writes after offset `start`, up to `end`. A batch without a start contains all data as of
/// `end`.
#[derive(Debug, Clone)]
pub struct WriteBatch {
    pub start: Option<u64>,
    pub end: LogPosition,
    pub writes: Arc<[Arc<Version>]>,
}

/// A message between regions, or between the members of a region for a read.
#[derive(Debug, Clone)]
pub enum RegionMessage {
    /// The leader of a region asks for another region's writes after `have`, or for all data if
    /// `have` is `None`.
    Resync {
        connection: ConnectionId,
        have: Option<LogPosition>,
    },
    /// The sender does not lead its region. `leader` is the leader that it knows.
    NotLeader {
        connection: ConnectionId,
        leader: Option<NodeId>,
    },
    /// The next part of the sender's log.
    Writes {
        connection: ConnectionId,
        batch: WriteBatch,
    },
    /// A majority of the receiving region has the writes up to `offset`.
    Ack {
        connection: ConnectionId,
        offset: u64,
        round: Option<u64>,
    },
    /// The leader is alive, and has sent everything up to `offset`.
    Ping {
        connection: ConnectionId,
        offset: u64,
        round: u64,
    },
    /// Every region has the log up to `offset`.
    GlobalOffset { offset: u64 },
    /// A read for a client of the region. `attempt` counts how often the sender has asked before.
    Read {
        op: OperationId,
        key: KeyId,
        attempt: u32,
    },
    /// The answer to `Read`. `offset` is the end of the sender's log, and `everywhere` is the
    /// offset that it knows every region to have.
    ReadReply {
        op: OperationId,
        held: KeyState,
        offset: u64,
        everywhere: u64,
    },
    /// A leader asks whether the receiver still follows it, before it answers a strong read.
    ConfirmLeader { op: OperationId, term: u64 },
    /// The sender still follows the leader of this term.
    LeaderConfirmed { op: OperationId, term: u64 },
}

impl RegionMessage {
    pub(in super::super) fn header(&self) -> MessageHeader {
        use MessageKind as Kind;
        let (channel, kind, own_cause) = match self {
            Self::Resync { connection, .. } => {
                (channel::REPLICATION, Kind::RegionResync, Some(*connection))
            }
            Self::NotLeader { connection, .. } => {
                (channel::REPLICATION, Kind::NotPrimary, Some(*connection))
            }
            Self::Writes { connection, batch } => (
                channel::REPLICATION,
                Kind::RegionWrites,
                Some((connection << 40) ^ batch.end.offset),
            ),
            Self::Ack { round, .. } => (channel::REPLICATION, Kind::RegionAck, *round),
            Self::Ping { round, .. } => (channel::REPLICATION, Kind::RegionPing, Some(*round)),
            Self::GlobalOffset { offset } => {
                (channel::REPLICATION, Kind::GlobalOffset, Some(*offset))
            }
            Self::Read {
                op, attempt: 1.., ..
            } => (
                channel::REQUESTS,
                Kind::Read,
                Some(u64::from(op.0) | 1 << 63),
            ),
            Self::Read { .. } => (channel::REQUESTS, Kind::Read, None),
            Self::ReadReply { .. } => (channel::REQUESTS, Kind::ReadReply, None),
            Self::ConfirmLeader { .. } => (channel::REQUESTS, Kind::ConfirmLeader, None),
            Self::LeaderConfirmed { .. } => (channel::REQUESTS, Kind::LeaderConfirmed, None),
        };
        let attempt = if let Self::Read { attempt, .. } = self {
            *attempt
        } else {
            0
        };
        let carries = if let Self::ReadReply { held, .. } = self {
            held.newest()
        } else {
            self.versions().iter().map(|version| version.id).max()
        };
        MessageHeader {
            attempt,
            own_cause,
            carries,
            ..MessageHeader::on_channel(channel, kind)
        }
    }

    /// Returns the versions that the receiver would store, oldest first.
    pub(in super::super) fn versions(&self) -> &[Arc<Version>] {
        if let Self::Writes { batch, .. } = self {
            &batch.writes
        } else {
            &[]
        }
    }
}

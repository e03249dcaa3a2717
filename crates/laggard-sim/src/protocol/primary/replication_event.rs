//! Events in a replica set, as facts report them, and the roles of its members.

use serde::Serialize;

use crate::{
    base::{NodeId, SimDuration},
    protocol::sql::SqlEvent,
};

use super::ReplicationId;

/// An event of a member, or of the monitor beside it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplicationEvent {
    /// The member leads from `offset` on, with the new data set `replid`.
    BecamePrimary {
        term: u64,
        replid: ReplicationId,
        offset: u64,
        how: PromotionCause,
    },
    /// The member follows `of`; `None`: it knows no primary.
    BecameReplica { of: Option<NodeId>, term: u64 },
    /// The primary begins to copy all its data for `replica`. Reported only if that takes time.
    StartedFullResync {
        replica: NodeId,
        duration: SimDuration,
    },
    /// The member is connected to its primary again, and holds data set `replid` up to `offset`.
    Resynced {
        from: NodeId,
        how: Resync,
        replid: ReplicationId,
        offset: u64,
    },
    /// The member's region takes the writes of another region again. It has the log of `from` up to `offset`.
    RegionResynced {
        from: NodeId,
        how: Resync,
        offset: u64,
    },
    /// The monitor believes `node` down, as it has been silent for too long.
    Suspected { node: NodeId },
    /// The monitor hears from `node` again.
    Trusted { node: NodeId },
    /// Enough monitors agree that the primary is down.
    AgreedDown { node: NodeId, agreeing: u16 },
    /// The monitor has enough votes for a failover.
    Authorised { term: u64, votes: u16 },
    /// The monitor has enough votes, but found no replica to promote.
    NoCandidate { term: u64 },
    /// The member stands for election.
    StartedElection { term: u64 },
    /// The member wrote a snapshot to its disk.
    Saved { offset: u64 },
    /// An event of PostgreSQL, Patroni or MariaDB.
    Sql(SqlEvent),
}

/// How a member became primary.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PromotionCause {
    /// An administrator promoted it.
    Promoted,
    /// A monitor promoted it.
    FailedOver,
    /// The earlier primary handed over, once this one had every write.
    TookOver,
    /// The members elected it.
    Elected,
    /// It was primary before it crashed, and has heard of no other since.
    Restarted,
}

/// How a replica was brought up to date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Resync {
    /// It received only the part that it had missed, in bytes.
    Partial { missed: u64 },
    /// It replaced all its data.
    Full,
}

/// Why a member discarded a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DiscardReason {
    /// The log of its primary lacks the write (a full resynchronisation).
    Resynced,
    /// The same, but the member went back only to where the logs part, and keeps the discarded writes in a
    /// file (MongoDB's rollback files).
    RolledBack,
    /// A crash: the write was only in memory.
    Crashed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberRole {
    Primary,
    Replica { of: Option<NodeId> },
}

impl MemberRole {
    /// The primary in the eyes of the member `me` that has this role.
    pub(super) fn primary(self, me: NodeId) -> Option<NodeId> {
        if let Self::Replica { of } = self {
            of
        } else {
            Some(me)
        }
    }
}

//! Events in a replica set, as facts report them, and the roles of its members.

use serde::Serialize;

use crate::{
    base::{KeyId, NodeId, SimDuration},
    protocol::sql::SqlEvent,
};

use super::ReplicationId;

/// An event of a member, or of the monitor that runs on the member's machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplicationEvent {
    /// The member became the primary.
    BecamePrimary {
        /// The term in which it leads.
        term: u64,
        /// The id of its new data set.
        replid: ReplicationId,
        /// The offset from which it writes the log.
        offset: u64,
        /// How it became primary.
        how: PromotionCause,
    },
    /// The member became a replica, or changed its primary.
    BecameReplica {
        /// The primary that it follows, or `None` if it knows none.
        of: Option<NodeId>,
        /// The term of that primary.
        term: u64,
    },
    /// The primary begins to copy all its data for `replica`. Reported only if that takes time.
    StartedFullResync {
        /// The replica that receives the copy.
        replica: NodeId,
        /// How long the copy takes.
        duration: SimDuration,
    },
    /// The member is connected to its primary again, and has caught up.
    Resynced {
        /// The primary.
        from: NodeId,
        /// Whether the resync was partial or full.
        how: Resync,
        /// The id of the data set that it holds now.
        replid: ReplicationId,
        /// The end of its log.
        offset: u64,
    },
    /// The member's region receives the writes of another region again.
    RegionResynced {
        /// The leader of the other region.
        from: NodeId,
        /// Whether the resync was partial or full.
        how: Resync,
        /// The offset up to which this region has the other's log.
        offset: u64,
    },
    /// The monitor believes that a member is down, because the member has been silent for too long.
    Suspected {
        /// The member that the monitor watches.
        node: NodeId,
    },
    /// The monitor believes that a member is up again.
    Trusted {
        /// The member that the monitor watches.
        node: NodeId,
    },
    /// Enough monitors agree that the primary is down.
    AgreedDown {
        /// The primary.
        node: NodeId,
        /// The number of monitors that agree.
        agreeing: u16,
    },
    /// The monitor has enough votes for a failover.
    Authorised {
        /// The term of the election.
        term: u64,
        /// The number of votes.
        votes: u16,
    },
    /// The monitor has enough votes, but found no replica to promote.
    NoCandidate {
        /// The term of the election.
        term: u64,
    },
    /// The member asks whether the others would elect it, without waiting for the election timeout.
    AskedForPreVotes,
    /// The member stands for election.
    StartedElection {
        /// The term of the election.
        term: u64,
    },
    /// The member has won an election, and copies the writes that it lacks before it takes any.
    CatchingUp {
        /// The member that has those writes.
        from: NodeId,
    },
    /// The member cannot copy from `source`, whose log no longer has the writes that it lacks.
    TooStale {
        /// The member that was asked for the writes.
        source: NodeId,
    },
    /// The primary delays its shutdown until a secondary has its whole log.
    AwaitsSuccessor,
    /// The primary delays its shutdown until its replicas have acknowledged its whole log.
    AwaitsReplicas {
        /// The longest time that it waits.
        timeout: SimDuration,
    },
    /// The member wrote a snapshot to its disk.
    Saved {
        /// The end of its log.
        offset: u64,
    },
    /// The member deleted an expired key. A replica does so when the primary's delete arrives.
    Expired {
        /// The key.
        key: KeyId,
    },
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
    /// The earlier primary handed its role over, once this member had every write.
    TookOver,
    /// The members elected it.
    Elected,
    /// It was primary before it crashed, and knows of no later primary.
    Restarted,
    /// It was removed from its replica set, and is the primary of its own data.
    Detached,
}

/// How a replica was brought up to date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Resync {
    /// It received only the part of the log that it had missed.
    Partial {
        /// The length of that part, in bytes.
        missed: u64,
    },
    /// It replaced all its data.
    Full,
}

/// Why a member discarded a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DiscardReason {
    /// The log of its primary lacks the write (a full resynchronisation).
    Resynced,
    /// The primary's log lacks the write, so the member went back to where the logs diverge. It
    /// keeps the discarded writes in a file (MongoDB's rollback files).
    RolledBack,
    /// The write was only in memory when the replica crashed.
    Crashed,
    /// The replica no longer replicates the key, and an operator has cleaned it up.
    CleanedUp,
    /// A user's program has stopped showing any value of the key.
    NoLongerShown,
}

/// The role that a member of a replica set believes it has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberRole {
    /// The member accepts writes.
    Primary,
    /// The member copies the writes of a primary.
    Replica {
        /// The primary that it follows, or `None` if it knows none.
        of: Option<NodeId>,
    },
}

impl MemberRole {
    /// Returns the member that `me`, which has this role, believes to be the primary.
    pub(super) fn primary(self, me: NodeId) -> Option<NodeId> {
        if let Self::Replica { of } = self {
            of
        } else {
            Some(me)
        }
    }
}

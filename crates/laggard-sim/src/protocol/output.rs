//! The outputs of a replica: actions that the caller must carry out, reports of actions done, and
//! timers.

use std::sync::Arc;

use super::{
    EventKind, Liveness, OperationOutcome, ProtocolMessage, primary::MemberTimer, sql::SqlTimer,
};
use crate::{
    base::{NodeId, OperationId, SimDuration},
    data::Version,
};

/// An action for the caller, or a report of one that the replica has done.
#[derive(Debug, Clone)]
pub enum ReplicaOutput {
    /// Send a message to another replica.
    Send {
        /// The receiver.
        to: NodeId,
        /// The message.
        body: ProtocolMessage,
    },
    /// Answer a client that asked this replica.
    Reply {
        /// The client's operation.
        op: OperationId,
        /// The outcome of the operation.
        answer: OperationOutcome,
        /// The replica that produced the outcome. It is another replica if this one only passes
        /// the outcome on.
        source: NodeId,
    },
    /// Wake the replica once.
    SetTimer {
        /// The timer to pass back when it fires.
        timer: Timer,
        /// The delay, in true time.
        after: SimDuration,
    },
    /// The replica has made a version for a client's write.
    Accepted {
        /// The client's operation.
        op: OperationId,
        /// The new version.
        version: Arc<Version>,
    },
    /// The replica has changed its belief about another one.
    LivenessChanged {
        /// The replica that the belief is about.
        about: NodeId,
        /// The new belief.
        belief: Liveness,
    },
    /// Another event at the replica, which the caller records as it is.
    Report(EventKind),
}

/// A timer of a replica. A crash cancels all its timers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Timer {
    /// Send this write again to the replicas that have not acknowledged it.
    Retransmit {
        /// The client's operation.
        op: OperationId,
        /// The seed key of the operation.
        cause: u64,
    },
    /// A timer of a member of a replica set.
    Primary(MemberTimer),
    /// A timer of a SQL server.
    Sql(SqlTimer),
    /// The periodic work of a protocol that has only one kind of periodic work.
    Periodic,
    /// Store hints for the replicas that have not acknowledged this write.
    WriteTimeout {
        /// The client's operation.
        op: OperationId,
        /// The seed key of the operation.
        cause: u64,
    },
    /// Ask one more replica for this read.
    Speculate {
        /// The client's operation.
        op: OperationId,
        /// The seed key of the operation.
        cause: u64,
    },
    /// Forget this operation: its client has given up.
    GiveUp {
        /// The client's operation.
        op: OperationId,
        /// The seed key of the operation.
        cause: u64,
    },
    /// Send hints to targets that are back.
    ReplayHints,
    /// The next round of the failure detector.
    Heartbeat,
    /// Purge old tombstones.
    Compact,
    /// Write the data that is only in memory to the disk.
    SyncDisk,
    /// End the process, which has delayed its clean shutdown until now.
    Exit,
}

impl Timer {
    /// Returns true if the timer continues work that has begun and may move data. Periodic work
    /// does not count.
    pub(crate) fn continues_work(self) -> bool {
        match self {
            Self::Retransmit { .. }
            | Self::WriteTimeout { .. }
            | Self::Speculate { .. }
            | Self::GiveUp { .. }
            | Self::ReplayHints
            | Self::Exit => true,
            Self::Primary(timer) => {
                matches!(
                    timer,
                    MemberTimer::FullResync | MemberTimer::FullResyncDone | MemberTimer::Takeover
                )
            }
            Self::Sql(timer) => timer.continues_work(),
            Self::Periodic | Self::Heartbeat | Self::Compact | Self::SyncDisk => false,
        }
    }

    /// Returns true if the timer recurs at an interval of its own, and often finds nothing to do.
    /// Work that it would find at some time, it must also find at any later time.
    pub(crate) fn is_chore(self) -> bool {
        matches!(
            self,
            Self::Compact
                | Self::SyncDisk
                | Self::ReplayHints
                | Self::Primary(MemberTimer::Snapshot | MemberTimer::Election)
        )
    }

    /// Returns the seed key of the messages that the replica sends when the timer fires.
    pub fn cause(self) -> u64 {
        match self {
            Self::Retransmit { cause, .. }
            | Self::WriteTimeout { cause, .. }
            | Self::Speculate { cause, .. }
            | Self::GiveUp { cause, .. } => cause,
            // A hint uses the seed key of its write, and the messages of a replica set have their
            // own seed keys.
            _ => 0,
        }
    }
}

//! The outputs of a replica: actions that the caller must carry out, reports of actions done, and timers.

use std::sync::Arc;

use super::{
    CoordinatorAction, Liveness, OperationOutcome, ProtocolMessage,
    primary::{DiscardReason, MemberTimer, ReplicationEvent},
    sql::SqlTimer,
};
use crate::{
    base::{KeyId, NodeId, OperationId, SimDuration, WriteId},
    data::{CausalOrder, Version},
};

/// An action for the caller, or a report of one that the replica has done.
#[derive(Debug, Clone)]
pub enum ReplicaOutput {
    /// Send a message to another replica.
    Send { to: NodeId, body: ProtocolMessage },
    /// Answer a client that asked this replica.
    Reply { op: OperationId, answer: OperationOutcome },
    /// Wake the replica once, `after` this much true time.
    SetTimer { timer: Timer, after: SimDuration },
    /// The replica has made a version for a client's write.
    Accepted { op: OperationId, version: Arc<Version> },
    /// The coordinator of an operation did extra work for it.
    CoordinatorActed { op: OperationId, key: KeyId, effort: CoordinatorAction },
    /// The state of a key changed. `content` is its new digest, `over` the version that was replaced.
    Stored { key: KeyId, write: WriteId, content: u64, over: Option<(WriteId, CausalOrder)> },
    /// The replica hides a received version until it has stored `waits_for`.
    HeldBack { key: KeyId, write: WriteId, waits_for: WriteId },
    /// A received version lost to the one that the replica holds.
    Rejected { key: KeyId, write: WriteId, winner: WriteId, relation: CausalOrder },
    /// The replica gave a write up. `content` is the new digest of the key, `instead` the write that it holds
    /// now.
    Discarded { key: KeyId, write: WriteId, why: DiscardReason, content: u64, instead: Option<WriteId> },
    /// An event in a replica set or on a SQL server.
    Replication(ReplicationEvent),
    /// The replica keeps a write for `target`, which could not receive it. `over` is the older part of the
    /// hint that it replaced.
    HintStored { target: NodeId, key: KeyId, write: WriteId, over: Option<(WriteId, CausalOrder)> },
    /// `target` has received its hint.
    HintDelivered { target: NodeId, key: KeyId, write: WriteId },
    /// The replica has changed its belief about another one.
    LivenessChanged { about: NodeId, belief: Liveness },
    /// The replica purged a tombstone.
    Purged { key: KeyId, write: WriteId },
    /// The replica threw away a hint for `target` that had become too old to be safe.
    HintExpired { target: NodeId, key: KeyId, write: WriteId },
}

/// A timer of a replica. One that was set before a crash never runs out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Timer {
    /// Send this write again to the replicas that have not acknowledged it.
    Retransmit { op: OperationId, cause: u64 },
    /// A timer of a member of a replica set.
    Primary(MemberTimer),
    /// A timer of a SQL server.
    Sql(SqlTimer),
    /// The periodic work of a protocol that has only one kind of it.
    Periodic,
    /// Treat replicas as down that have not acknowledged this write.
    WriteTimeout { op: OperationId, cause: u64 },
    /// Ask one more replica for this read.
    Speculate { op: OperationId, cause: u64 },
    /// Forget this operation: its client has given up.
    GiveUp { op: OperationId, cause: u64 },
    /// Send hints to targets that are back.
    ReplayHints,
    /// The next round of the failure detector.
    Heartbeat,
    /// Purge old tombstones.
    Compact,
    /// Write the data that is only in memory to the disk.
    SyncDisk,
}

impl Timer {
    /// True if the timer continues work that has begun and may move data. Periodic work does not count.
    pub(crate) fn continues_work(self) -> bool {
        match self {
            Self::Retransmit { .. }
            | Self::WriteTimeout { .. }
            | Self::Speculate { .. }
            | Self::GiveUp { .. }
            | Self::ReplayHints => true,
            Self::Primary(timer) => matches!(timer, MemberTimer::FullResync | MemberTimer::FullResyncDone),
            Self::Sql(timer) => timer.continues_work(),
            Self::Periodic | Self::Heartbeat | Self::Compact | Self::SyncDisk => false,
        }
    }

    /// Seed key of the messages that the replica sends when the timer runs out.
    pub fn cause(self) -> u64 {
        match self {
            Self::Retransmit { cause, .. }
            | Self::WriteTimeout { cause, .. }
            | Self::Speculate { cause, .. }
            | Self::GiveUp { cause, .. } => cause,
            // A hint has the seed key of its write; messages of a replica set bring their own.
            _ => 0,
        }
    }
}

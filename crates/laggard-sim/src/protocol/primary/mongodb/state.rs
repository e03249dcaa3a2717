//! The state that only a MongoDB member has, and the errors that follow from it.

use std::{collections::BTreeMap, sync::Arc};

use super::message::Heartbeat;
use crate::{
    base::{NodeId, OperationTable, SimTime},
    protocol::ClientRequest,
};

/// Whether a member has data that it may serve.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberState {
    /// It has, so it is a primary or a secondary.
    Ready,
    /// It votes, and never holds data.
    Arbiter,
    /// It has lost its disk, and has not yet copied all data again (`STARTUP2`).
    InitialSync,
    /// The log of its source no longer has the writes that it lacks (`RECOVERING`).
    TooStale,
}

/// An error that only a MongoDB member or driver returns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MongoError {
    /// The member refuses reads in this state (code 13436, `NotPrimaryOrSecondary`).
    NoUsableData(MemberState),
    /// The primary stepped down while the operation waited, so a write may survive or not (code
    /// 11602, `InterruptedDueToReplStateChange`).
    SteppedDown,
    /// The driver found no primary in time, and sent nothing (`ServerSelectionTimeoutError`).
    NoPrimaryFound,
}

/// The part of a MongoDB member's state that a crash resets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::protocol::primary) struct MongoState {
    /// The member from which this one copies instead of from its primary.
    pub(in crate::protocol::primary) chained_to: Option<NodeId>,
    /// True from a won election until the member has the writes of `chained_to`.
    pub(in crate::protocol::primary) is_catching_up: bool,
    /// The commit point that the followers were last sent.
    pub(in crate::protocol::primary) announced: Option<u64>,
    pub(in crate::protocol::primary) waiting_reads: OperationTable<WaitingRead>,
    /// The last heartbeat of each member that has sent one.
    pub(super) heartbeats: BTreeMap<NodeId, Heartbeat>,
    /// The term of the primary against which the takeover timer runs.
    pub(super) takeover_term: Option<u64>,
    pub(super) shutdown: Option<Shutdown>,
}

impl MongoState {
    /// Forgets the last heartbeat of a member that has left the set.
    pub(in crate::protocol::primary) fn forget_member(&mut self, removed: NodeId) {
        self.heartbeats.remove(&removed);
    }

    /// Returns the state at the start of a run, when all members know the commit point.
    pub(in crate::protocol::primary) fn new() -> Self {
        Self {
            chained_to: None,
            is_catching_up: false,
            announced: Some(0),
            waiting_reads: OperationTable::default(),
            heartbeats: BTreeMap::new(),
            takeover_term: None,
            shutdown: None,
        }
    }
}

/// A read that waits for a commit point.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::protocol::primary) struct WaitingRead {
    pub(super) request: Arc<ClientRequest>,
    /// The time after which its client no longer waits.
    pub(super) deadline: SimTime,
}

/// The progress of a primary's clean shutdown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shutdown {
    /// The primary refuses writes, and waits until a secondary has its whole log.
    AwaitsSuccessor,
    /// The process ends at this instant.
    Exits,
}

//! The answer that a client gets, and the extra work that the coordinator did for it.

use super::sql::SqlError;
use crate::{
    action::SessionGuarantee,
    base::{NodeId, WriteId},
    data::KeyState,
};

/// Work of a coordinator besides asking replicas and answering the client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CoordinatorAction {
    /// The coordinator may not handle this request itself, and forwarded it.
    Forwarded { to: NodeId },
    /// Digests differed, and the coordinator asked for the contents.
    DigestsDiffered,
    /// An answer was late, and the coordinator asked one more replica.
    Speculated { to: NodeId },
    /// The coordinator sent a replica the data that it lacked.
    Repaired { to: NodeId, write: WriteId },
    /// `node` received the write for `instead_of`, which the coordinator believes down.
    StoodIn { node: NodeId, instead_of: NodeId },
}

/// How an operation ended for its client.
#[derive(Debug, Clone, PartialEq)]
pub enum OperationOutcome {
    /// The write was done.
    Written(WriteId),
    /// WAIT: `replicas` of the `wanted` replicas have the write. Fewer than wanted do not undo it.
    Waited {
        write: WriteId,
        replicas: u16,
        wanted: u16,
    },
    /// The result of a read.
    Found(KeyState),
    /// The coordinator knew before sending anything that too few replicas are alive. The operation did not
    /// happen.
    Unavailable { required: u16, alive: u16 },
    /// The primary has heard from too few replicas lately, and refused the write (NOREPLICAS).
    NoReplicas { good: u16, required: u16 },
    /// The replica is not the primary and refused (READONLY).
    NotPrimary { primary: Option<NodeId> },
    /// The primary is read-only and refused the write.
    ReadOnly { primary: NodeId },
    /// The condition of a conditional write did not hold, and the write did not happen. `found` is the
    /// current version.
    ConditionFailed { found: Option<WriteId> },
    /// A delete found no revision to delete, and wrote nothing (`CouchDB`: 404).
    NotFound,
    /// The write region refused the write, as `region` would fall behind further than the bound allows.
    Throttled { region: usize },
    /// The replica that the client asked is down. The operation did not happen.
    CoordinatorDown,
    /// No replica that the client asked meets its session guarantee: it would miss writes that the client
    /// depends on. The operation did not happen.
    NotFresh(SessionGuarantee),
    /// No answer in time. The write may have happened, may still happen, or may never happen.
    TimedOut { received: u16, required: u16 },
    /// The coordinator crashed during the operation. As uncertain as a timeout, but known at once.
    CoordinatorCrashed,
    /// The replica lost its role as primary and closed the connection (Redis, during WAIT). As uncertain as a
    /// timeout, but known at once.
    Disconnected,
    /// The replica has lost its primary and refuses to answer from old data (MASTERDOWN).
    PrimaryUnreachable,
    /// A read with read concern `majority` found a member that has no data as of a known commit point.
    NoCommitPoint { member: NodeId },
    /// The error of a SQL database, or of its balancer.
    Sql(SqlError),
    /// The client left before the answer. A write may have happened.
    ClientLeft,
}

impl OperationOutcome {
    pub fn is_ok(&self) -> bool {
        matches!(
            self,
            Self::Written(_) | Self::Waited { .. } | Self::Found(_)
        )
    }

    /// True for an error after which the operation certainly did not happen.
    pub fn is_refusal(&self) -> bool {
        !self.is_ok() && !self.is_uncertain() && *self != Self::ClientLeft
    }

    /// True if the client cannot know whether the operation happened.
    pub fn is_uncertain(&self) -> bool {
        matches!(
            self,
            Self::TimedOut { .. }
                | Self::CoordinatorCrashed
                | Self::Disconnected
                | Self::Sql(SqlError::SessionTerminated)
        )
    }
}

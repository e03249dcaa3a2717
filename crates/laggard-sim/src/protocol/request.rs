//! A client's request, as a replica receives it.

use std::sync::Arc;

use crate::{
    action::{ConsistencyLevel, ReadConsistency, ReplicaWait, RequiredResponses, SharedOperation},
    base::{KeyId, NodeId, OperationId, SimDuration, WriteId},
    data::{CausalDependencies, RevisionId, Timestamp, Version, VersionVector},
};

use super::sql::CommitToken;

/// A client's request. Replicas forward it to one another as it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientRequest {
    /// The id of the operation.
    pub op: OperationId,
    /// The seed key of the messages that this request causes.
    pub cause: u64,
    /// The key to read or write.
    pub key: KeyId,
    /// The read, write or update to execute.
    pub action: SharedOperation,
    /// The level that the client asked for.
    pub level: ConsistencyLevel,
    /// How many replicas must answer, and which of them count.
    pub block_for: RequiredResponses,
    /// The replicas that the client waits for once the primary has the write (Redis: `WAIT`).
    pub wait: Option<ReplicaWait>,
    /// The versions of the key that the client says it has seen.
    pub context: VersionVector,
    /// How long the client waits.
    pub timeout: SimDuration,
    /// The replica that the client asked. Every answer goes through it.
    pub client: NodeId,
    /// How fresh a read of a table with several regions must be. `None` means the table's default.
    pub freshness: Option<ReadConsistency>,
    /// The version that the client read or wrote last.
    pub last_read: Option<WriteId>,
    /// The revision that the client read or wrote last, unless it was a deleted one.
    pub last_revision: Option<RevisionId>,
    /// The versions that a replica must have before it may show this write.
    pub dependencies: CausalDependencies,
    /// The latest timestamp of the key in the client's session token. A write gets a later one.
    pub token_stamp: Option<Timestamp>,
    /// The write that a SQL server must have applied before it answers this read.
    pub awaited_commit: Option<Box<CommitToken>>,
    /// The version that an earlier attempt of this write made. It stands for the transaction number
    /// by which MongoDB recognises a retried write.
    pub earlier_attempt: Option<Arc<Version>>,
}

impl ClientRequest {
    /// Returns the latest timestamp of the key among the write's dependencies and in its token.
    #[inline]
    pub(crate) fn latest_stamp(&self) -> Option<Timestamp> {
        let dependencies = self.dependencies.iter().flat_map(|all| all.iter());
        dependencies
            .filter(|version| version.key == self.key)
            .map(|version| version.stamp)
            .chain(self.token_stamp)
            .max()
    }

    pub(crate) fn is_read(&self) -> bool {
        self.action.is_read()
    }
}

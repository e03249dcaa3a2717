//! What a replica receives when it acts: its view of the world, and a client's request.

use std::sync::Arc;

use crate::{
    action::{
        ClusterSettings, ConsistencyLevel, ReadConsistency, ReplicaWait, RequiredResponses,
        SharedOperation,
    },
    base::{KeyId, LocalTime, NodeId, OperationId, Seed, SimDuration, WriteId},
    data::{CausalDependencies, RevisionId, Timestamp, Version, VersionCounts, VersionVector},
    net::{ActivePartitions, Network},
};

use super::{
    Placement, WriteAttempts,
    chain::ChainMaster,
    program::{CallRecord, ProgramFailure},
    sql::{CommitToken, LockStore},
};

/// Everything that a replica may know of the world when it acts.
#[derive(Debug)]
pub struct ReplicaInputs<'a> {
    /// The replica's own wall clock, skew included.
    pub clock: LocalTime,
    /// The assignment of keys to replicas.
    pub placement: Placement<'a>,
    /// The current settings of the cluster.
    pub settings: &'a ClusterSettings,
    /// For each node, true if this replica believes it up.
    pub believed_up: &'a [bool],
    /// For each node, the time since which this replica has believed that node to be down, by the
    /// monotonic clock.
    pub down_since: &'a [SimDuration],
    /// Time since the machine started. Nobody can set this clock, and its drift is neglected.
    pub monotonic: SimDuration,
    /// The seed of the run, from which all random draws come.
    pub seed: Seed,
    /// The id of the next write, from a counter that all replicas share.
    pub next_write: &'a mut WriteId,
    /// Gives each new version the number by which it is shown. No decision of a replica depends on
    /// it.
    pub version_counts: &'a mut VersionCounts,
    /// The master of a chain. Every replica reaches it at any time.
    pub master: &'a mut ChainMaster,
    /// Patroni's etcd.
    pub etcd: &'a mut LockStore,
    /// The active partitions. Only SQL servers read them, to see whether they reach etcd and have a
    /// route to their primary.
    pub partitions: &'a ActivePartitions,
    /// The network. Only SQL servers read it, for TCP's estimate of a round trip.
    pub network: &'a Network,
    /// The versions that belong to each idempotency key. `None` until a client repeats a write.
    pub attempts: Option<&'a WriteAttempts>,
    /// The names of the keys. Only a program reads them.
    pub keys: &'a [Arc<str>],
    /// The first failure of the program at any replica.
    pub program_failure: &'a mut Option<Arc<ProgramFailure>>,
    /// The calls of the program, while they are recorded.
    pub recorded_calls: &'a mut Option<Vec<CallRecord>>,
}

impl ReplicaInputs<'_> {
    /// Returns how long the replica has believed `node` down, or `None` if it believes it up.
    pub(crate) fn down_for(&self, node: NodeId) -> Option<SimDuration> {
        if self.believed_up[node.index()] {
            return None;
        }
        let since = self.down_since[node.index()];
        Some(SimDuration(self.monotonic.0.saturating_sub(since.0)))
    }
}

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
}

impl ClientRequest {
    pub(super) fn is_read(&self) -> bool {
        self.action.is_read()
    }
}

/// A belief about another replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Liveness {
    /// The replica is believed to run.
    #[default]
    Up,
    /// The replica is believed to have failed.
    Down,
}

//! What a replica receives when it acts: its view of the world, and a client's request.

use crate::{
    action::{
        ClusterSettings, ConsistencyLevel, ReadConsistency, ReplicaWait, RequiredResponses,
        SharedOperation,
    },
    base::{KeyId, LocalTime, NodeId, OperationId, Seed, SimDuration, WriteId},
    data::{CausalDependencies, VersionCounts, VersionVector},
    net::{ActivePartitions, Network},
};

use super::{Placement, chain::ChainMaster, sql::LockStore};

/// All that a replica may know of the world when it acts.
#[derive(Debug)]
pub struct ReplicaInputs<'a> {
    /// The replica's own wall clock, skew included.
    pub clock: LocalTime,
    pub placement: Placement<'a>,
    pub settings: &'a ClusterSettings,
    /// By node: true if this replica believes it up.
    pub believed_up: &'a [bool],
    /// By node: since when this replica believes it down, by its monotonic clock.
    pub down_since: &'a [SimDuration],
    /// Time since the machine started. Nobody can set this clock, and its drift is neglected.
    pub monotonic: SimDuration,
    pub seed: Seed,
    /// The id of the next write, from a counter that all replicas share.
    pub next_write: &'a mut WriteId,
    /// Numbers each new version for people. No decision of a replica depends on it.
    pub version_counts: &'a mut VersionCounts,
    /// Decides on the order of a chain. Every replica reaches it at any time.
    pub master: &'a mut ChainMaster,
    /// Patroni's etcd.
    pub etcd: &'a mut LockStore,
    /// Only for SQL servers: which of them reach etcd, and which have no route to their primary.
    pub partitions: &'a ActivePartitions,
    /// Only for TCP's estimate of a round trip.
    pub network: &'a Network,
}

impl ReplicaInputs<'_> {
    /// How long the replica has believed `node` down; `None` if it believes it up.
    pub fn down_for(&self, node: NodeId) -> Option<SimDuration> {
        let down = !self.believed_up[node.index()];
        down.then(|| {
            SimDuration(
                self.monotonic
                    .0
                    .saturating_sub(self.down_since[node.index()].0),
            )
        })
    }
}

/// A client's request. Replicas forward it to one another as it is.
#[derive(Debug, Clone)]
pub struct ClientRequest {
    pub op: OperationId,
    /// Seed key of the messages that this request causes.
    pub cause: u64,
    pub key: KeyId,
    pub action: SharedOperation,
    /// The level that the client asked for.
    pub level: ConsistencyLevel,
    /// How many replicas must answer, and which of them count.
    pub block_for: RequiredResponses,
    /// WAIT: how many replicas the client waits for once a primary has the write.
    pub wait: Option<ReplicaWait>,
    /// The versions of the key that the client says it has seen.
    pub context: VersionVector,
    /// How long the client waits.
    pub timeout: SimDuration,
    /// The replica that the client asked. Every answer goes through it.
    pub client: NodeId,
    /// Only where regions hold one table: how fresh a read must be. `None`: the default of the table.
    pub freshness: Option<ReadConsistency>,
    /// The version that the client read or wrote last.
    pub last_read: Option<WriteId>,
    /// The versions without which no replica may show this write.
    pub dependencies: CausalDependencies,
    /// A SQL server answers this read only once it has applied this number of entries of its log.
    pub min_position: u64,
}

impl ClientRequest {
    pub(super) fn is_read(&self) -> bool {
        self.action.is_read()
    }
}

/// A belief about another replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Liveness {
    #[default]
    Up,
    Down,
}

//! The state of the ledger.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    ChunkedList, ClientId, KeyId, KeyList, NodeId, NodeSet, OperationId, OperationTable,
    RunPosition, SimDuration, SimTime, Simulation, WriteId,
    action::SharedOperation,
    data::{KeyState, Version, VersionName},
    protocol::primary::DiscardReason,
};

use super::{
    cache_history::CacheHistory,
    client_history::{ClientHistory, KnownVersions},
    divergence::Divergence,
    key_history::KeyHistory,
    request::OperationRequest,
    retried_writes::RetriedWrites,
    updates::Updates,
};
use crate::check::{
    Anomalies, CachedRead, SideAvailability, Staleness, TurningPoint, anomaly_note::RivalWrite,
    data_gap::Outage, score::ScoreSeries,
};

/// Follows the facts of a run and judges it: stale reads, lost writes, session guarantees and
/// convergence.
///
/// Start with [`Self::verdicts`], [`Self::losses`] and [`Self::anomalies`].
///
/// # Design
///
/// A replica knows only its own data, so it cannot tell that it is stale. The ledger stands outside
/// the cluster, and sees every request and every answer at its true time. The simulation never
/// reads it, so judging a run does not change the run.
///
/// The ledger follows the run step by step, instead of checking a finished history. An anomaly is
/// therefore known while the run goes on, and can stop the clock. The ledger cannot take a step
/// back. It is copied into each keyframe, and a rewind restores it together with the simulation.
///
/// # Limits
///
/// Because it is copied so often, its size must not grow with the length of the run.
///
/// - It forgets old writes and keeps only a summary of them. [`Self::record`] then returns `None`,
///   and [`Self::losses`] leaves them out, although they still count.
/// - It watches a limited number of writes that only a message or a hint still keeps. If an older
///   one is lost, the loss is counted, but no anomaly is logged.
/// - It does not check linearizability, which needs a search over many operations. That is the job
///   of the [`ConsistencyChecker`](crate::check::ConsistencyChecker).
#[derive(Debug, Clone)]
pub struct Ledger {
    pub(super) keys: KeyList<KeyHistory>,
    pub(super) clients: Vec<ClientHistory>,
    pub(super) diverged_keys: usize,
    pub(super) open: OperationTable<OpenRequest>,
    /// The newest read, as long as the versions that its client knows have not changed. Until they
    /// change, the read needs no copy of them.
    pub(super) newest_read: Option<OperationId>,
    pub(super) finished: ChunkedList<FinishedOperation, 64>,
    /// The keys and numbers of recent writes, in the order of their ids.
    pub(super) recent_names: ChunkedList<VersionName, 256>,
    /// The id of the last of `recent_names`.
    pub(super) last_write: WriteId,
    pub(super) anomalies: Anomalies,
    pub(super) suspects: LossSuspects,
    /// The keys of which a replica has lost data, or which have got new replicas. Those replicas may
    /// lack versions that the ledger has already dropped from its record of what each client wrote
    /// and read.
    pub(super) keys_with_incomplete_pasts: Vec<KeyId>,
    /// The latest loss of data, unless a replica's state has been observed since.
    pub(super) latest_data_loss: Option<DataLoss>,
    /// For each member that accepted a write while another member of its set was also primary, the
    /// first such write.
    pub(super) rival_writes: Vec<RivalWrite>,
    /// `None` until an attempt of a write fails that its client will repeat.
    pub(super) retried: Option<Arc<RetriedWrites>>,
    pub(super) updates: Updates,
    pub(super) disks_lost: NodeSet,
    /// The latest outage of each replica that has been down.
    pub(super) outages: BTreeMap<NodeId, Outage>,
    pub(super) turning_points: ChunkedList<TurningPoint, 16>,
    pub(super) times_to_consistency: ChunkedList<SimDuration, 256>,
    /// The states that the current step may have changed. It is empty between steps.
    pub(super) changed_states: Vec<(KeyId, NodeId)>,
    pub(super) sides: Vec<SideAvailability>,
    /// `None` until the first event of a cache.
    pub(super) cache: Option<Box<CacheHistory>>,
    /// The most versions by which a read was behind.
    pub(in crate::check) most_versions_behind: u64,
    /// The longest time by which a read was behind.
    pub(in crate::check) longest_time_behind: SimDuration,
    pub(super) series: ScoreSeries,
    /// The counts of messages and operations.
    pub tally: Tally,
    /// The read that finished last.
    pub last_read: Option<ReadRecord>,
    /// The time of the last write or of the last end of a fault. Convergence is timed from there.
    pub disturbed: SimTime,
    /// The time since which all replicas agree. `None` while they differ.
    pub converged_since: Option<SimTime>,
    /// How long the replicas have differed.
    pub divergence: Divergence,
}

/// Running counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    /// Messages sent.
    pub sent: u64,
    /// Messages delivered.
    pub delivered: u64,
    /// Lost by a link.
    pub lost: u64,
    /// Dropped at a partition.
    pub partition: u64,
    /// Dropped at a replica that was down, or frozen with a full queue.
    pub down: u64,
    /// Reads answered without error.
    pub reads: u64,
    /// Reads that missed an acknowledged write.
    pub stale_reads: u64,
    /// Reads that a primary answered, also if another replica passed them on.
    pub primary_reads: u64,
    /// Reads that found their key in the cache.
    pub cache_hits: u64,
    /// Reads that went past the cache, and that the store answered.
    pub cache_loads: u64,
    /// Acknowledged writes.
    pub writes: u64,
    /// Operations whose last attempt certainly did nothing.
    pub refused: u64,
    /// Operations with an unknown outcome.
    pub timed_out: u64,
}

/// A finished read.
#[derive(Debug, Clone)]
pub struct ReadRecord {
    /// The id of the operation.
    pub op: OperationId,
    /// The replica that answered. See [`FinishedOperation::source`].
    pub node: NodeId,
    /// The key that was read.
    pub key: KeyId,
    /// The result.
    pub found: KeyState,
    /// How far the result was behind. `None` if it was not stale.
    pub staleness: Option<Arc<Staleness>>,
    /// Set if the cache answered the read, so that no replica did.
    pub cached: Option<CachedRead>,
    /// When the client received the result.
    pub position: RunPosition,
    /// The time from the last acknowledgement of a write of the key to the read's beginning.
    pub(in crate::check) age: Option<SimDuration>,
}

/// An operation whose client has received an answer or an error.
#[derive(Debug, Clone)]
pub struct FinishedOperation {
    /// The id of the operation.
    pub op: OperationId,
    /// The client that submitted it.
    pub client: ClientId,
    /// The replica that the client asked last.
    pub node: NodeId,
    /// The replica whose data a read returned. It is `node`, unless that replica passed on the
    /// answer of one other replica.
    pub source: NodeId,
    /// The key that it read or wrote.
    pub key: KeyId,
    /// What the client had asked for, if the operation failed.
    pub failed_action: Option<SharedOperation>,
    /// When it was submitted.
    pub at: SimTime,
    /// When it ended.
    pub answered: SimTime,
    /// How far the result of a read was behind. `None` if it was not stale.
    pub staleness: Option<Arc<Staleness>>,
    /// Set if the cache answered the read, so that no replica did.
    pub cached: Option<CachedRead>,
}

/// An operation whose client waits.
#[derive(Debug, Clone)]
pub(super) struct OpenRequest {
    pub(super) request: OperationRequest,
    pub(super) action: SharedOperation,
    /// The versions that a read must reflect, unless it is [`Ledger::newest_read`].
    pub(super) known: Option<KnownVersions>,
    /// The version of a write.
    pub(super) version: Option<Arc<Version>>,
}

/// Writes that may be lost: no replica holds them, or the ledger has yet to look.
#[derive(Debug, Clone, Default)]
pub(super) struct LossSuspects {
    /// The newest last.
    pub(super) all: Vec<LossSuspect>,
    /// Some write has had to wait for writes of other keys.
    pub(super) has_seen_dependencies: bool,
    /// A bit for each key with a suspect. `due_keys` has the bits of the keys that need a check.
    /// Keys whose ids differ by a multiple of 64 share a bit.
    pub(super) keys: u64,
    pub(super) due_keys: u64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct LossSuspect {
    pub(super) key: KeyId,
    /// The suspected write, or `None` for all forgotten writes of the key.
    pub(super) write: Option<WriteId>,
}

const MAX_TURNING_POINTS: usize = 256;
pub(super) const MAX_TIMES: usize = 4_096;
pub(super) const MAX_FINISHED: usize = 256;
pub(super) const MAX_RECENT_NAMES: usize = 16_384;

/// A replica has discarded writes of a key, and now holds the state with this digest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DataLoss {
    pub(super) position: RunPosition,
    pub(super) node: NodeId,
    pub(super) key: KeyId,
    pub(super) digest: u64,
    pub(super) why: DiscardReason,
}

impl Ledger {
    /// Creates the ledger for a simulation that has not run yet.
    pub fn new(simulation: &Simulation) -> Self {
        let mut ledger = Self {
            keys: KeyList::default(),
            clients: Vec::new(),
            diverged_keys: 0,
            open: OperationTable::default(),
            newest_read: None,
            finished: ChunkedList::of_newest(MAX_FINISHED),
            recent_names: ChunkedList::of_newest(MAX_RECENT_NAMES),
            last_write: WriteId(0),
            anomalies: Anomalies::new(simulation.names()),
            suspects: LossSuspects::default(),
            keys_with_incomplete_pasts: Vec::new(),
            latest_data_loss: None,
            rival_writes: Vec::new(),
            retried: None,
            updates: Updates::default(),
            disks_lost: NodeSet::default(),
            outages: BTreeMap::new(),
            turning_points: ChunkedList::of_newest(MAX_TURNING_POINTS),
            times_to_consistency: ChunkedList::of_newest(MAX_TIMES),
            changed_states: Vec::new(),
            sides: Vec::new(),
            cache: None,
            most_versions_behind: 0,
            longest_time_behind: SimDuration::ZERO,
            series: ScoreSeries::new(simulation),
            tally: Tally::default(),
            last_read: None,
            disturbed: SimTime::ZERO,
            converged_since: Some(SimTime::ZERO),
            divergence: Divergence::default(),
        };
        ledger.add_keys_and_clients(simulation);
        ledger
    }

    pub(super) fn add_keys_and_clients(&mut self, simulation: &Simulation) {
        let new_keys = simulation.key_ids().skip(self.keys.len());
        self.keys
            .extend(new_keys.map(|key| KeyHistory::new(key, simulation)));
        self.clients
            .resize_with(simulation.clients().len(), ClientHistory::default);
    }

    /// The size of a clone, in units of about fifty bytes.
    pub fn weight(&self) -> u64 {
        let keys: usize = self.keys.iter().map(KeyHistory::weight).sum();
        let clients: usize = self.clients.iter().map(ClientHistory::weight).sum();
        let cache = self.cache.as_ref().map_or(0, |cache| cache.weight());
        (keys + clients + cache + self.updates.weight()) as u64
    }

    /// The key of a recent write.
    pub(super) fn key_of(&self, write: WriteId) -> Option<KeyId> {
        Some(self.recent_name(write)?.key)
    }

    /// Returns the name of one of the last [`MAX_RECENT_NAMES`] writes.
    pub(super) fn recent_name(&self, write: WriteId) -> Option<VersionName> {
        let names = &self.recent_names;
        let younger = self.last_write.0.checked_sub(write.0)? as usize;
        if younger >= MAX_RECENT_NAMES {
            return None;
        }
        names.get(names.len().checked_sub(younger + 1)?).copied()
    }
}

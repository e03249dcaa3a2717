//! The questions that the ledger answers.

use std::cell::LazyCell;

use laggard_sim::{
    ClientId, FORGOTTEN_VERSION, KeyId, NodeId, OperationId, RunPosition, Simulation, WriteId,
    action::SessionGuarantee,
    data::{KeyState, Version, VersionName},
};

use super::{
    atomicity::Atomicity,
    key_history::KeyHistory,
    losses::{Loss, is_in_flight},
    state::{FinishedOperation, Ledger, MAX_FINISHED},
    write_record::WriteRecord,
};
use crate::check::{
    Anomalies, DataGap, LossReason, SideAvailability, Staleness, TurningPoint, Verdict,
    WriteOutcome, WriteOutcomeCounts,
    data_gap::{Outage, OwnerChange},
    sentence::sentence,
};

/// How often a session guarantee was checked for one client, and how often it was violated.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GuaranteeCounts {
    /// The number of checks.
    pub checks: u64,
    /// The number of checks that failed.
    pub violations: u64,
}

/// How many operations of a run were served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Availability {
    /// The operations that were answered without error.
    pub answered: u64,
    /// All operations that have ended.
    pub ended: u64,
}

impl Ledger {
    /// The client of an operation that is under way or ended recently.
    pub fn client_of(&self, op: OperationId) -> Option<ClientId> {
        self.open
            .get(op)
            .map(|open| open.request.client)
            .or_else(|| Some(self.answered(op)?.client))
    }

    /// Returns a finished operation, or `None` if it has not ended or is forgotten.
    #[inline]
    pub fn answered(&self, op: OperationId) -> Option<&FinishedOperation> {
        match self.finished.last() {
            // The usual case, which needs no search.
            Some(last) if last.op == op => Some(last),
            _ => self
                .finished
                .iter()
                .rev()
                .take(MAX_FINISHED)
                .find(|finished| finished.op == op),
        }
    }

    /// Returns whether a guarantee has held for one client, or for all if `by` is `None`.
    pub fn guarantee(&self, guarantee: SessionGuarantee, by: Option<ClientId>) -> Verdict {
        let (first, count) = by.map_or((0, self.clients.len()), |client| (client.index(), 1));
        let checks = || {
            self.clients
                .iter()
                .skip(first)
                .take(count)
                .map(|client| &client.checks[guarantee as usize])
        };
        if checks().any(|checks| !checks.evidence.is_empty()) {
            let mut evidence = Vec::new();
            checks().for_each(|checks| evidence.extend_from_slice(&checks.evidence));
            Verdict::violated(evidence)
        } else if checks().all(|checks| checks.count == 0) {
            let what = match guarantee {
                SessionGuarantee::ReadYourWrites | SessionGuarantee::MonotonicReads => "read",
                SessionGuarantee::MonotonicWrites | SessionGuarantee::WritesFollowReads => "write",
            };
            Verdict::Unknown(sentence!(
                "there was no {what} that tests {}",
                guarantee.name()
            ))
        } else {
            Verdict::Holds
        }
    }

    /// Returns the log of anomalies.
    pub fn anomalies(&self) -> &Anomalies {
        &self.anomalies
    }

    /// Returns how often a client's guarantee was tested, and how often it was violated.
    pub fn observed(&self, client: ClientId, guarantee: SessionGuarantee) -> GuaranteeCounts {
        let Some(client) = self.clients.get(client.index()) else {
            return GuaranteeCounts::default();
        };
        let checks = &client.checks[guarantee as usize];
        GuaranteeCounts {
            checks: checks.count,
            violations: checks.violations,
        }
    }

    /// Returns the lower bound on k that the reads of `key` prove.
    pub fn atomicity(&self, key: KeyId) -> Atomicity {
        self.keys
            .get(key.index())
            .map_or_default(|history| history.atomicity)
    }

    /// Returns the latest event that may have left `node` without earlier writes of `key`.
    pub fn last_gap(&self, node: NodeId, key: KeyId) -> Option<DataGap> {
        let gaps = &self.keys[key.index()].gaps;
        gaps.iter().copied().find(|gap| gap.node == node)
    }

    /// Returns when `node` last ceased to be a replica of `key`, if it has kept its copy since.
    pub fn disowned_at(&self, node: NodeId, key: KeyId) -> Option<RunPosition> {
        self.keys[key.index()]
            .former_owners
            .iter()
            .find(|(former, _)| *former == node)
            .map(|(_, at)| *at)
    }

    /// Returns the latest promotions, failures of replication and changes of synchronous commits,
    /// oldest first.
    pub fn turning_points(&self) -> impl DoubleEndedIterator<Item = &TurningPoint> {
        self.turning_points.iter()
    }

    pub(in crate::check) fn last_change_of_owners(&self, key: KeyId) -> Option<OwnerChange> {
        self.keys[key.index()].owners_changed
    }

    pub(in crate::check) fn last_outage(&self, node: NodeId) -> Option<Outage> {
        self.outages.get(&node).copied()
    }

    /// How far `held` is behind the acknowledged writes of `key`; `None` if it is up to date.
    pub fn staleness(
        &self,
        key: KeyId,
        held: &KeyState,
        simulation: &Simulation,
    ) -> Option<Staleness> {
        self.keys[key.index()].staleness(held, u64::MAX, simulation)
    }

    /// Returns the record of a write, or `None` if it is forgotten.
    pub fn record(&self, key: KeyId, write: WriteId) -> Option<&WriteRecord> {
        self.keys.get(key.index())?.record(write)
    }

    /// Returns the record of a recent write whose key is not known.
    pub fn find(&self, write: WriteId) -> Option<&WriteRecord> {
        self.record(self.key_of(write)?, write)
    }

    /// Returns the key and number of `write`.
    ///
    /// This takes constant time for an initial value, for a recent write, and in a run with one
    /// key. Any other write is searched key by key, and has no name once it has no record and no
    /// replica holds it. A caller that has the [`Version`] should ask [`Version::name`].
    pub fn version_name(&self, write: WriteId, simulation: &Simulation) -> Option<VersionName> {
        if !simulation.has_issued(write) {
            return None;
        }
        // The initial values have the first ids, in the order of the preset.
        if let Some((key, _)) = simulation.scenario().initial.get(write.index()) {
            return Some(VersionName {
                key: *key,
                number: 1,
            });
        }
        if simulation.keys().len() == 1 {
            return Some(VersionName {
                key: KeyId(0),
                number: write.0 + 1,
            });
        }
        if let Some(name) = self.recent_name(write) {
            return Some(name);
        }
        if let Some(record) = self.keys.iter().find_map(|history| history.record(write)) {
            return Some(record.version.name());
        }
        simulation.key_ids().find_map(|key| {
            let states = simulation.node_ids().map(|node| simulation.held(node, key));
            let mut versions = states.flat_map(KeyState::all_versions);
            // The state of a counter or set after a disk loss has an id that belongs to no real
            // write.
            let held = versions.find(|version| version.id == write && version.number > 0)?;
            Some(held.name())
        })
    }

    /// Returns what people call `write`: `v2`, or `cart:v2` if the run has several keys.
    pub fn version_text(&self, write: WriteId, simulation: &Simulation) -> String {
        match self.version_name(write, simulation) {
            Some(name) => simulation.names().version(name),
            None => FORGOTTEN_VERSION.to_owned(),
        }
    }

    /// The remembered writes of a key, the oldest first.
    pub fn records(&self, key: KeyId) -> impl Iterator<Item = &WriteRecord> {
        self.keys[key.index()].writes.iter()
    }

    /// The version that the preset gave `key` at the beginning. It has no record: no client wrote it.
    pub fn initial_version(&self, key: KeyId) -> Option<&Version> {
        self.keys.get(key.index())?.initial.as_deref()
    }

    /// The number of keys on which replicas differ.
    pub fn diverged(&self) -> usize {
        self.diverged_keys
    }

    /// Returns true if the replicas of `key` differ.
    pub fn differs(&self, key: KeyId) -> bool {
        self.keys[key.index()].replicas_differ()
    }

    /// Returns true if the replica has lost its disk at some time.
    pub fn lost_its_disk(&self, node: NodeId) -> bool {
        self.disks_lost.contains(node)
    }

    /// The lost writes that are still remembered.
    pub fn losses(&self, simulation: &Simulation) -> Vec<Loss> {
        self.keys
            .iter()
            .flat_map(|key| {
                let written = key
                    .lost_records(simulation)
                    .map(|record| key.describe_loss(record));
                key.describe_initial_loss().into_iter().chain(written)
            })
            .collect()
    }

    /// Returns the acknowledged writes that the newest SQL primary lacks but other servers still
    /// have. They are not lost yet.
    pub fn stranded_writes(&self, simulation: &Simulation) -> Vec<&Version> {
        let Some(primary) = simulation.newest_primary() else {
            return Vec::new();
        };
        let is_stranded = |history: &KeyHistory, version: &Version| {
            !simulation
                .held(primary, version.key)
                .reflects(version, history.conflicts)
                && simulation.hiding(version).all(|node| node != primary)
                && history.is_kept(version, simulation)
        };
        let mut stranded = Vec::new();
        for history in self.keys.iter() {
            for record in &history.writes {
                if record.acknowledgement.is_some() && is_stranded(history, &record.version) {
                    stranded.push(&*record.version);
                }
            }
        }
        stranded
    }

    /// The number of lost writes, forgotten ones included.
    pub fn lost_writes(&self, simulation: &Simulation) -> u64 {
        let lost = |key: &KeyHistory| {
            key.forgotten.outcomes.losses() + key.lost_records(simulation).count() as u64
        };
        self.keys.iter().map(lost).sum::<u64>() + self.lost_initial_values()
    }

    /// Returns how many of the [lost writes](Self::lost_writes) are initial values, which no client
    /// wrote.
    pub fn lost_initial_values(&self) -> u64 {
        self.keys
            .iter()
            .filter_map(KeyHistory::lost_initial)
            .count() as u64
    }

    /// Returns the number of lost writes for each key that has any. Pass the result of
    /// [`Self::losses`].
    pub fn lost_by_key(&self, losses: &[Loss]) -> Vec<(KeyId, u64)> {
        let mut lost: Vec<(KeyId, u64)> = self
            .keys
            .iter()
            .map(|key| (key.key, key.forgotten.outcomes.losses()))
            .collect();
        for loss in losses {
            lost[loss.key.index()].1 += 1;
        }
        lost.retain(|(_, count)| *count > 0);
        lost
    }

    /// True if no replica holds the write, but a message or a hint still does. Such a write may yet
    /// arrive or be lost.
    pub fn is_only_on_its_way(&self, key: KeyId, write: WriteId, simulation: &Simulation) -> bool {
        self.record(key, write)
            .is_some_and(|WriteRecord { version, .. }| {
                !self.keys[key.index()].is_held(version, simulation)
                    && is_in_flight(version, simulation)
            })
    }

    /// Why `winner` replaced `loser`; `None` if one of them is no longer remembered.
    pub fn overwrite_reason(&self, winner: WriteId, loser: WriteId) -> Option<LossReason> {
        Some(self.find(winner)?.reason_for_beating(self.find(loser)?))
    }

    /// The outcomes of all acknowledged writes until now.
    pub fn write_outcomes(&self, simulation: &Simulation) -> WriteOutcomeCounts {
        let mut counts = WriteOutcomeCounts::default();
        let spreading = LazyCell::new(|| simulation.spreading_writes());
        for key in self.keys.iter() {
            let is_spreading = |version: &Version| {
                if key.is_crdt {
                    simulation.is_spreading(version)
                } else {
                    spreading.binary_search(&version.id).is_ok()
                }
            };
            counts.add(&key.forgotten.outcomes);
            let acked = key
                .writes
                .iter()
                .filter(|record| record.acknowledgement.is_some());
            acked.for_each(|record| counts.count(key.outcome_of(record, simulation, is_spreading)));
        }
        let unfollowed = self.keys.iter().map(|key| key.acks.count).sum::<u64>() - counts.total();
        for key in self.keys.iter().filter(|key| key.lost_initial().is_some()) {
            counts.count(key.initial_loss.outcome());
        }
        WriteOutcomeCounts {
            unfollowed,
            ..counts
        }
    }

    /// The outcome of an acknowledged write; `None` if it is not remembered or not acknowledged.
    pub fn write_outcome(
        &self,
        key: KeyId,
        write: WriteId,
        simulation: &Simulation,
    ) -> Option<WriteOutcome> {
        let record = self
            .record(key, write)
            .filter(|record| record.acknowledgement.is_some())?;
        let is_spreading = |version: &Version| simulation.is_spreading(version);
        Some(self.keys[key.index()].outcome_of(record, simulation, is_spreading))
    }

    /// Returns how many operations were answered without error, and how many have ended.
    pub fn availability(&self) -> Availability {
        let answered = self.tally.reads + self.tally.writes;
        Availability {
            answered,
            ended: answered + self.tally.refused + self.tally.timed_out,
        }
    }

    /// The operations during partitions, by the side on which they began.
    pub fn sides(&self) -> impl Iterator<Item = &SideAvailability> {
        self.sides.iter().filter(|side| side.total > 0)
    }

    /// Describes [`Self::sides`] in words. Returns `None` if no operation began during a partition.
    pub fn availability_by_side(&self, simulation: &Simulation) -> Option<String> {
        let sides: Vec<String> = self.sides().map(|side| side.describe(simulation)).collect();
        (!sides.is_empty()).then(|| sides.join(", "))
    }
}

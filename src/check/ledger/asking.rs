//! What the ledger says when it is asked.

use std::collections::BTreeMap;

use crate::{
    action::SessionGuarantee,
    base::{ClientId, KeyId, NodeId, OperationId, SimDuration, WriteId},
    check::{
        Anomalies, Atomicity, Evidence, Loss, Record, SideAvailability, Staleness, Verdict,
        key_ledger::KeyLedger,
    },
    data::{ConflictResolution, KeyState, Version},
    sim::Simulation,
};

use super::{Answered, Ledger, MAX_ANSWERED, book::MAX_TIMES};

impl Ledger {
    /// The client of an operation that is under way or ended recently.
    pub fn client_of(&self, op: OperationId) -> Option<ClientId> {
        let open = self.open.get(op).map(|asked| asked.client);
        open.or_else(|| Some(self.answered(op)?.client))
    }

    /// A recent finished operation; none where it is no longer remembered.
    pub fn answered(&self, op: OperationId) -> Option<&Answered> {
        let is_it = |answered: &&Answered| answered.op == op;
        let older = || self.answered.iter().rev().take(MAX_ANSWERED).find(is_it);
        self.answered.last().filter(is_it).or_else(older)
    }

    /// Whether a guarantee held for one client, or for all.
    pub fn guarantee(&self, guarantee: SessionGuarantee, by: Option<ClientId>) -> Verdict {
        let observed = || self.promises.by(by, guarantee);
        let evidence: Vec<Evidence> = observed().flat_map(|o| o.first.clone()).collect();
        if !evidence.is_empty() {
            Verdict::Violated(evidence)
        } else if observed().all(|o| o.times == 0) {
            let what = match guarantee {
                SessionGuarantee::ReadYourWrites | SessionGuarantee::MonotonicReads => "read",
                SessionGuarantee::MonotonicWrites | SessionGuarantee::WritesFollowReads => "write",
            };
            Verdict::Unknown(format!("no {what} was made that {} bears on", guarantee.name()))
        } else {
            Verdict::Holds
        }
    }

    /// What went wrong until now.
    pub fn anomalies(&self) -> &Anomalies {
        &self.anomalies
    }

    /// How often a client's guarantee was put to the test, and how often it did not hold.
    pub fn observed(&self, client: ClientId, guarantee: SessionGuarantee) -> (u64, u64) {
        let observed = self.promises.by(Some(client), guarantee).next();
        observed.map_or((0, 0), |observed| (observed.times, observed.broken))
    }

    /// What the reads of a key need of k, as far as each by itself tells.
    pub fn atomicity(&self, key: KeyId) -> Atomicity {
        self.keys.get(key.index()).map(|ledger| ledger.atomicity).unwrap_or_default()
    }

    /// How far `held` is behind the acknowledged writes of `key`; `None` if it is up to date.
    pub fn staleness(&self, key: KeyId, held: &KeyState, simulation: &Simulation) -> Option<Staleness> {
        self.keys[key.index()].staleness(held, u64::MAX, simulation)
    }

    /// The record of a write, while it is remembered.
    pub fn record(&self, key: KeyId, write: WriteId) -> Option<&Record> {
        self.keys.get(key.index())?.record(write)
    }

    /// The version that the preset gave `key` at the beginning. It has no record: no client wrote it.
    pub fn initial_version(&self, key: KeyId) -> Option<&Version> {
        self.keys.get(key.index())?.initial.as_deref()
    }

    /// Like [`Self::record`], for any key.
    pub fn find(&self, write: WriteId) -> Option<&Record> {
        self.record(self.key_of(write)?, write)
    }

    /// The remembered writes of a key, older first.
    pub fn records(&self, key: KeyId) -> impl Iterator<Item = &Record> {
        self.keys[key.index()].records()
    }

    /// Keys on which replicas differ.
    pub fn diverged(&self) -> usize {
        self.diverged_keys
    }

    /// Whether the replicas of `key` hold different things.
    pub fn differs(&self, key: KeyId) -> bool {
        self.keys[key.index()].differs()
    }

    /// Whether the disk of this replica was ever lost.
    pub fn lost_its_disk(&self, node: NodeId) -> bool {
        self.disks_lost.contains(&node)
    }

    /// Key by key.
    pub(in crate::check) fn key_ledgers(&self) -> &[KeyLedger] {
        &self.keys
    }

    /// Acknowledged writes that nobody holds any more and nobody will, though nothing was written on top of
    /// them: the silently lost ones that are still remembered.
    pub fn losses(&self, simulation: &Simulation) -> Vec<Loss> {
        let of = |ledger: &KeyLedger| ledger.losses(simulation, |record| is_gone(record, simulation));
        self.keys.iter().flat_map(of).collect()
    }

    /// Whether no replica holds a write, but a message or a hint still does: it may come, or be lost.
    pub fn is_only_on_its_way(&self, key: KeyId, write: WriteId, simulation: &Simulation) -> bool {
        let only = |record: &Record| {
            !is_held(&record.version, simulation) && is_on_its_way(&record.version, simulation)
        };
        self.record(key, write).is_some_and(only)
    }

    /// How many acknowledged writes were silently lost, forgotten ones included.
    pub fn lost_writes(&self, simulation: &Simulation) -> u64 {
        self.lost_by_key(&self.losses(simulation)).iter().map(|(_, lost)| lost).sum()
    }

    /// The same key by key, for those that lost any: `losses` are [`Self::losses`].
    pub fn lost_by_key(&self, losses: &[Loss]) -> Vec<(KeyId, u64)> {
        let mut lost: BTreeMap<KeyId, u64> = BTreeMap::new();
        let forgotten = self.keys.iter().filter(|key| key.forgotten_losses > 0);
        lost.extend(forgotten.map(|key| (key.key, key.forgotten_losses)));
        for loss in losses {
            *lost.entry(loss.key).or_default() += 1;
        }
        lost.into_iter().collect()
    }

    /// Times to consistency of recent writes, in order of their completion.
    pub fn times_to_consistency(&self) -> impl Iterator<Item = SimDuration> {
        let older = self.times_to_consistency.len().saturating_sub(MAX_TIMES);
        self.times_to_consistency.iter().skip(older).copied()
    }

    /// How many operations were answered without error, and how many finished.
    pub fn availability(&self) -> (u64, u64) {
        let ok = self.tally.reads + self.tally.writes;
        (ok, ok + self.tally.refused + self.tally.timed_out)
    }
}

/// Whether nobody holds a write any more and nobody will, though nothing was written on top of it.
fn is_gone(record: &Record, simulation: &Simulation) -> bool {
    let by_log = simulation.settings().conflict_resolution(record.version.key).uses_log_order();
    (by_log || !record.superseded) && !is_kept(&record.version, simulation)
}

/// Whether a replica, a message or a hint keeps it.
pub(in crate::check) fn is_kept(version: &Version, simulation: &Simulation) -> bool {
    is_held(version, simulation) || is_on_its_way(version, simulation)
}

/// Whether a message or a hint keeps it.
pub(super) fn is_on_its_way(version: &Version, simulation: &Simulation) -> bool {
    simulation.may_still_spread(version) || simulation.is_hinted(version)
}

/// Whether a replica holds it.
fn is_held(version: &Version, simulation: &Simulation) -> bool {
    simulation.node_ids().any(|node| holds(node, version, simulation))
}

/// Whether this replica holds it. Where a primary orders the writes, a context is exact: what any replica's value was
/// written on top of is not lost, and what none was is, even if a lost write was made on top of it.
pub(super) fn holds(node: NodeId, version: &Version, simulation: &Simulation) -> bool {
    let held = simulation.held(node, version.key);
    if simulation.settings().conflict_resolution(version.key).uses_log_order() {
        held.reflects(version, ConflictResolution::LogOrder)
    } else {
        held.contains(version)
    }
}

impl Ledger {
    /// Operations by the side of a partition on which they were asked, where one stood.
    pub fn sides(&self) -> impl Iterator<Item = &SideAvailability> {
        self.sides.iter().filter(|side| side.total > 0)
    }

    /// The same in words; `None` where nothing was asked while a partition stood.
    pub fn told_by_side(&self, simulation: &Simulation) -> Option<String> {
        let told: Vec<String> = self.sides().map(|side| side.describe(simulation)).collect();
        (!told.is_empty()).then(|| told.join(", "))
    }
}

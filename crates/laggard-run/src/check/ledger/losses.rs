//! Which acknowledged writes of a key are lost, and the outcome of each: see [`WriteOutcome`].

use std::sync::Arc;

use laggard_sim::{
    KeyId, NodeId, Simulation, WriteId,
    data::{ConflictResolution, KeyState, Value, Version, VersionName, VersionVector},
};

use super::{
    key_history::KeyHistory,
    write_record::{Displacement, LossStatus, WriteRecord},
};
use crate::check::{Discard, DiscardKind, LossReason, WriteOutcome};

/// An acknowledged write that no replica holds any more, though no write was made on top of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Loss {
    /// The key that was written.
    pub key: KeyId,
    /// The id of the write.
    pub write: WriteId,
    /// Its key and version number.
    pub name: VersionName,
    /// The lost value.
    pub value: Value,
    /// The first write for which a replica dropped this one. See [`WriteRecord::dropped_for`].
    pub dropped_for: Option<Displacement>,
    /// Why it was lost.
    pub reason: LossReason,
}

/// True if a message, a hint or the log of a standby can still bring this write to a replica.
pub(super) fn is_in_flight(version: &Version, simulation: &Simulation) -> bool {
    simulation.may_still_spread(version)
        || simulation.is_hinted(version)
        || simulation.is_only_logged(version)
}

impl KeyHistory {
    /// True if a replica, a message or a hint keeps this write.
    pub(super) fn is_kept(&self, version: &Version, simulation: &Simulation) -> bool {
        self.is_held(version, simulation) || is_in_flight(version, simulation)
    }

    /// True if a replica holds this write. A replica with a log also holds every write on top of
    /// which its latest write was made.
    pub(super) fn is_held(&self, version: &Version, simulation: &Simulation) -> bool {
        let mut states = simulation
            .node_ids()
            .map(|node| simulation.held(node, self.key));
        if self.conflicts.uses_log_order() {
            states.any(|held| held.reflects(version, ConflictResolution::LogOrder))
        } else {
            states.any(|held| held.contains(version))
        }
    }

    /// Returns true if dropping the write's last copy would be a loss. It is no loss if a later
    /// write has replaced this one, or if the write is a finished delete. The entries of a log and
    /// the updates of a counter or a set replace nothing.
    pub(super) fn must_be_kept(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        (!record.superseded || self.keeps_earlier_writes())
            && !self.was_never_undone(record, simulation)
    }

    /// True if a program no longer shows the write, but keeps one that may come after it. A program
    /// can order two writes without passing their values around, so ancestry cannot tell.
    pub(super) fn has_given_way(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        let is_successor = |other: &WriteRecord| {
            other.id != record.id
                && !record.follows(other)
                && self.is_kept(&other.version, simulation)
        };
        self.conflicts.is_opaque()
            && record.loss != LossStatus::Reported
            && !self.is_held(&record.version, simulation)
            && self.writes.iter().rev().any(is_successor)
    }

    /// True for a finished delete that was never reported as lost. A delete whose value has come
    /// back stays lost when a later write replaces that value.
    fn was_never_undone(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        record.loss != LossStatus::Reported && self.is_finished_delete(record, simulation)
    }

    /// True for a delete whose tombstone was purged, unless a replica that had received the delete
    /// holds a deleted value again, or all replicas of the key hold one.
    pub(super) fn is_finished_delete(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        let delete = &record.version;
        let is_deleted =
            |old: &Version| delete.context.covers(old.dot) || self.conflicts.prefers(delete, old);
        let holds_deleted = |node: &NodeId| {
            let mut versions = simulation.held(*node, self.key).versions().iter();
            versions.any(|old| is_deleted(old))
        };
        let has_resurrected =
            |node: &NodeId| record.reflected(*node).is_some() && holds_deleted(node);
        record.is_purged()
            && !self.owners.iter().any(has_resurrected)
            && !self.owners.iter().all(holds_deleted)
    }

    /// Marks as rolled back the writes that a SQL server discarded when it replaced `write` by its
    /// primary's state `held`. The server itself reports only the last discarded write.
    pub(super) fn blame_rollback(
        &mut self,
        write: WriteId,
        held: &KeyState,
        simulation: &Simulation,
    ) {
        let protocol = &simulation.settings().protocol;
        if protocol.reports_every_discarded_write() {
            return;
        }
        let Some(gone) = self.record(write).map(|record| Arc::clone(&record.version)) else {
            return;
        };
        for record in &mut self.writes {
            if gone.reflects(&record.version) && !held.reflects(&record.version, self.conflicts) {
                record.removal = Some(LossReason::RolledBack);
            }
        }
    }

    /// The remembered writes that are lost.
    pub(super) fn lost_records(
        &self,
        simulation: &Simulation,
    ) -> impl Iterator<Item = &WriteRecord> {
        self.writes.iter().filter(|record| {
            record.acknowledgement.is_some()
                && self.must_be_kept(record, simulation)
                && !self.is_kept(&record.version, simulation)
                && !self.has_given_way(record, simulation)
        })
    }

    pub(super) fn describe_loss(&self, record: &WriteRecord) -> Loss {
        let WriteRecord {
            id: write,
            dropped_for,
            ..
        } = *record;
        let value = record.version.value.clone();
        Loss {
            key: self.key,
            write,
            name: record.version.name(),
            value,
            dropped_for,
            reason: record.loss_reason(),
        }
    }

    /// Notes `discard` for each write that its replica reflected, and that `held` does not reflect.
    #[cold]
    pub(super) fn note_discards(&mut self, discard: Discard, held: &KeyState) {
        for record in &mut self.writes {
            if record.reflected(discard.node).is_some()
                && !held.reflects(&record.version, self.conflicts)
            {
                record.add_discard(discard);
                // A replica reports only the last of the writes that it rolls back.
                if discard.kind == DiscardKind::RolledBack {
                    record.removal.get_or_insert(LossReason::RolledBack);
                }
            }
        }
    }

    /// Counts the forgotten writes that no replica has any more as lost. Returns true if a message may still bring them.
    pub(super) fn check_forgotten(&mut self, simulation: &Simulation) -> bool {
        let mut kept = VersionVector::EMPTY;
        simulation
            .node_ids()
            .for_each(|node| kept.join(&simulation.held(node, self.key).history()));
        if !self.forgotten.exceeds(&kept) {
            return false;
        }
        if let Some(survivors) = &self.forgotten.survivors
            && is_in_flight(&survivors.last, simulation)
        {
            return true;
        }
        let is_rollback = self
            .writes
            .iter()
            .any(|record| record.removal == Some(LossReason::RolledBack));
        let outcome = if is_rollback {
            WriteOutcome::RolledBack
        } else {
            WriteOutcome::Lost
        };
        self.forgotten
            .lose_beyond(&kept, self.surviving_outcome(), outcome);
        false
    }

    /// True if a later write has replaced this one. The updates of a counter or a set replace
    /// nothing, and a write that no log holds any more is lost together with its successor.
    fn counts_as_superseded(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        if !record.superseded || self.is_crdt {
            return false;
        }
        !self.conflicts.uses_log_order() || self.is_held(&record.version, simulation)
    }

    /// Returns the outcome of a write. `is_spreading` answers as [`Simulation::is_spreading`] does.
    pub(super) fn outcome_of(
        &self,
        record: &WriteRecord,
        simulation: &Simulation,
        is_spreading: impl FnOnce(&Version) -> bool,
    ) -> WriteOutcome {
        let version = &record.version;
        let showing = self
            .owners
            .iter()
            .filter(|node| simulation.held(**node, self.key).shows(version))
            .count();
        // Stand-ins and replicas that have left the key count, too: their copies still exist.
        let is_held = || self.is_held(version, simulation);
        if 2 * showing > self.owners.len() {
            WriteOutcome::Visible
        } else if self.counts_as_superseded(record, simulation)
            || self.has_given_way(record, simulation)
        {
            WriteOutcome::Superseded
        } else if showing > 0 && is_spreading(version) {
            WriteOutcome::Visible
        } else if is_held() || is_in_flight(version, simulation) {
            WriteOutcome::Stranded
        } else if self.was_never_undone(record, simulation) {
            WriteOutcome::Superseded
        } else {
            record.loss_outcome()
        }
    }
}

//! Which acknowledged writes of a key are lost, and the outcome of each: see [`WriteOutcome`].

use std::{borrow::Cow, sync::Arc};

use laggard_sim::{
    KeyId, NodeId, RunPosition, Simulation, WriteId,
    data::{CausalOrder, ConflictResolution, KeyState, Version, VersionName, VersionVector},
    describe_skew,
};

use super::{key_history::KeyHistory, write_record::WriteRecord};
use crate::check::{LossReason, WriteOutcome};

/// An acknowledged write that no replica holds any more, though no write was made on top of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Loss {
    /// The key that was written.
    pub key: KeyId,
    /// The id of the write.
    pub write: WriteId,
    /// Its key and version number.
    pub name: VersionName,
    /// The lost value as text.
    pub value: String,
    /// The first write for which a replica dropped this one. See [`WriteRecord::dropped_for`].
    pub dropped_for: Option<(WriteId, CausalOrder, RunPosition)>,
    /// Why it was lost.
    pub reason: LossReason,
    /// The reason in a few words. If a clock was wrong, this names its replica.
    pub why: Cow<'static, str>,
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
    /// write has replaced this one, or if the write is a finished delete.
    pub(super) fn must_be_kept(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        (!record.superseded || self.conflicts.uses_log_order())
            && !self.is_finished_delete(record, simulation)
    }

    /// True for a delete whose tombstone was purged, unless a replica that had received the delete
    /// holds a deleted value again.
    fn is_finished_delete(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        let delete = &record.version;
        let is_deleted =
            |old: &Version| delete.context.covers(old.dot) || self.conflicts.prefers(delete, old);
        let has_resurrected = |node: &NodeId| {
            record.reflected(*node).is_some()
                && simulation
                    .held(*node, self.key)
                    .versions()
                    .iter()
                    .any(|old| is_deleted(old))
        };
        record.is_purged() && !self.owners.iter().any(has_resurrected)
    }

    /// Marks as rolled back the writes that a SQL server discarded when it replaced `write` by its
    /// primary's state `held`. The server itself reports only the last discarded write.
    pub(super) fn blame_rollback(
        &mut self,
        write: WriteId,
        held: &KeyState,
        simulation: &Simulation,
    ) {
        if simulation.settings().sql().is_none() {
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
            record.acked.is_some()
                && self.must_be_kept(record, simulation)
                && !self.is_kept(&record.version, simulation)
        })
    }

    pub(super) fn describe_loss(&self, record: &WriteRecord, simulation: &Simulation) -> Loss {
        let WriteRecord {
            id: write,
            dropped_for,
            ..
        } = *record;
        let value = record.version.value.to_string();
        let why = self.loss_text(record, simulation);
        Loss {
            key: self.key,
            write,
            name: record.version.name(),
            value,
            dropped_for,
            reason: record.loss_reason(),
            why,
        }
    }

    /// Why a write is lost, in a few words; names a replica with a wrong clock.
    pub(super) fn loss_text(
        &self,
        record: &WriteRecord,
        simulation: &Simulation,
    ) -> Cow<'static, str> {
        let reason = record.loss_reason();
        let winner = record
            .dropped_for
            .and_then(|(winner, ..)| self.record(winner));
        if reason == LossReason::ClockSkew
            && let Some(winner) = winner
        {
            // Blame the coordinator whose clock is further off.
            let node = std::cmp::max_by_key(winner.coordinator, record.coordinator, |node| {
                simulation.skew(*node).unsigned_abs()
            });
            let skew = simulation.skew(node);
            if skew != 0 {
                let names = simulation.names();
                return format!(
                    "later, but {}'s clock is {}",
                    names.node(node),
                    describe_skew(skew)
                )
                .into();
            }
        }
        reason.description().into()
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
        } else if record.superseded
            && !self.is_crdt
            && (!self.conflicts.uses_log_order() || is_held())
        {
            WriteOutcome::Superseded
        } else if showing > 0 && is_spreading(version) {
            WriteOutcome::Visible
        } else if is_held() || is_in_flight(version, simulation) {
            WriteOutcome::Stranded
        } else if self.is_finished_delete(record, simulation) {
            WriteOutcome::Superseded
        } else {
            record.loss_outcome()
        }
    }
}

//! Lost updates: a client reads a key, and then overwrites a write that its read did not return
//! (`docs/verdicts.md#lost-updates`).
//!
//! ```text
//! ben   read v1 ─────────────────────── write v3 on top of v2
//! ann              write v2 on top of v1
//! ```

use std::sync::Arc;

use laggard_sim::{
    OperationOutcome, RunPosition, Simulation, WriteId,
    data::{CausalOrder, KeyState, Version},
};

use super::{
    key_history::KeyHistory,
    request::OperationRequest,
    state::Ledger,
    updates::{AcknowledgedUpdate, BasisRead},
    write_record::{LossStatus, WriteRecord, WriteReply},
};
use crate::check::anomaly_note::{AnomalyDetail, LostUpdateDetail};

impl Ledger {
    /// Follows the answer to any operation, and logs the lost updates that it reveals.
    #[inline]
    pub(super) fn follow_updates(
        &mut self,
        request: &OperationRequest,
        outcome: &OperationOutcome,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let session = (request.client, request.key);
        if let OperationOutcome::Found(found) = outcome {
            if request.by_workload {
                self.updates.reads.remove(&session);
            } else {
                let read = BasisRead {
                    answered: at,
                    found: found.clone(),
                };
                self.updates.reads.insert(session, read);
            }
            return;
        }
        if let Some(read) = self.updates.open.remove(&request.op) {
            self.end_update(request, read, outcome, simulation);
        }
        if !self.updates.undecided.is_empty() {
            self.decide_updates(at);
        }
    }

    #[cold]
    fn end_update(
        &mut self,
        request: &OperationRequest,
        read: BasisRead,
        outcome: &OperationOutcome,
        simulation: &Simulation,
    ) {
        if outcome.is_refusal() {
            // Nothing was written, so the client's next write still follows the read.
            let session = (request.client, request.key);
            self.updates.reads.entry(session).or_insert(read);
            return;
        }
        let history = &self.keys[request.key.index()];
        if let OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } = outcome
            && let Some(update) = history.record(*write)
        {
            self.updates.undecided.push(AcknowledgedUpdate {
                request: *request,
                replaced: history.replaced_unread(update, &read.found, simulation),
                read,
                version: update.version.without_dependencies(),
            });
        }
    }

    /// Logs each update that has replaced an acknowledged write, and forgets those that cannot.
    #[cold]
    fn decide_updates(&mut self, at: RunPosition) {
        self.updates.undecided.retain(|update| {
            let history = &self.keys[update.request.key.index()];
            let records = || {
                update
                    .replaced
                    .iter()
                    .filter_map(|write| history.record(*write))
            };
            let Some(detail) = records().find_map(|record| update.loss_of(record)) else {
                return records().any(|record| record.reply == WriteReply::Awaited);
            };
            let detail = AnomalyDetail::LostUpdate(Box::new(detail));
            self.anomalies.push(update.request.note(at, detail));
            false
        });
    }
}

impl AcknowledgedUpdate {
    /// Describes how this update has overwritten `record`. Returns `None` if that write has no
    /// acknowledgement.
    fn loss_of(&self, record: &WriteRecord) -> Option<LostUpdateDetail> {
        Some(LostUpdateDetail {
            read_at: self.read.answered,
            found: self.read.found.clone(),
            overwritten: record.origin(),
            writer: record.writer()?,
            acked: record.acknowledged_at()?,
            update: Arc::clone(&self.version),
        })
    }
}

impl KeyHistory {
    /// Returns the writes of other clients that `update` has directly replaced, although its
    /// client's read `found` did not return them. The newest comes first.
    fn replaced_unread(
        &self,
        update: &WriteRecord,
        found: &KeyState,
        simulation: &Simulation,
    ) -> Vec<WriteId> {
        let is_ancestor = |record: &&WriteRecord| {
            record.op != update.op && update.version.descends_from(&record.version)
        };
        let ancestors = || self.writes.iter().rev().filter(is_ancestor);
        let is_parent = |record: &&WriteRecord| {
            !ancestors().any(|other| other.id > record.id && other.version.covers(&record.version))
        };
        ancestors()
            .filter(|record| record.writer() != update.writer())
            .filter(|record| !self.has_returned(found, &record.version))
            .filter(|record| self.ends_by(record, update, simulation))
            .filter(is_parent)
            .map(|record| record.id)
            .collect()
    }

    /// True if a read that `found` this state would have learned nothing from `version`.
    fn has_returned(&self, found: &KeyState, version: &Version) -> bool {
        let has_same_value = found
            .versions()
            .iter()
            .any(|other| other.value == version.value);
        let are_both_absent = found.shows_nothing() && version.value.is_tombstone();
        has_same_value || are_both_absent || self.reflects_any_attempt(found, version)
    }

    /// True if `update` is what ends the effect of its ancestor `record`. A context also covers
    /// writes that a conflict, a rollback or their expiry had removed before.
    fn ends_by(&self, record: &WriteRecord, update: &WriteRecord, simulation: &Simulation) -> bool {
        let version = &record.version;
        let has_lost_conflict = record
            .dropped_for
            .is_some_and(|dropped| dropped.order != CausalOrder::After);
        let is_gone = has_lost_conflict
            || !record.superseded
            || record.removal.is_some()
            || record.loss == LossStatus::Reported
            || self.has_expired(version, simulation);
        let deletes_again = version.value.is_tombstone() && update.version.value.is_tombstone();
        let is_undecided =
            self.conflicts.is_opaque() && !self.was_seen_to_replace(update, record, simulation);
        !is_gone
            && !deletes_again
            && !is_undecided
            && !self.conflicts.prefers(version, &update.version)
    }

    /// True if a replica has shown that `update` wins against its ancestor `record`, which is the
    /// only evidence under an unknown rule. A third write that has replaced `record` proves nothing.
    fn was_seen_to_replace(
        &self,
        update: &WriteRecord,
        record: &WriteRecord,
        simulation: &Simulation,
    ) -> bool {
        let Some(dropped) = record.dropped_for else {
            return false;
        };
        let is_built_on_update = |winner: &WriteRecord| winner.version.covers(&update.version);
        dropped.winner == update.id
            || self.record(dropped.winner).is_some_and(is_built_on_update)
            || simulation
                .held(update.coordinator, self.key)
                .contains(&update.version)
    }
}

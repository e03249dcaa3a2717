//! Writes that their clients have sent again, and the counters that count one of them twice.

use std::sync::Arc;

use laggard_sim::{
    KeyId, NodeId, OperationId, OperationOutcome, RunPosition, Simulation, WriteId,
    action::KeyOperation,
    data::{CrdtUpdate, Version},
};

use super::{
    retried_writes::{AppliedAttempt, CounterState, RetriedWrite},
    state::Ledger,
    write_record::WriteReply,
};
use crate::check::{
    AnomalyKind,
    anomaly_note::{AnomalyDetail, AnomalyNote},
};

/// The number of repeated writes that are followed after their operations have ended.
const MAX_FOLLOWED: usize = 1_024;

impl Ledger {
    /// Returns the number of updates of counters that their clients have sent again.
    pub(in crate::check) fn repeated_counts(&self) -> u64 {
        self.retried
            .as_ref()
            .map_or(0, |retried| retried.repeated_counts)
    }

    /// Returns the most attempts of `op` that a counter has included, if it has included several.
    pub fn times_counted(&self, op: OperationId) -> Option<usize> {
        self.retried.as_ref()?.writes.get(&op)?.times_counted
    }

    /// Returns true if the client of `op` has sent it again.
    pub(super) fn is_repeated(&self, op: OperationId) -> bool {
        let write = self
            .retried
            .as_ref()
            .and_then(|retried| retried.writes.get(&op));
        write.is_some_and(|write| write.has_key.is_some())
    }

    /// Begins to follow a write whose attempt has failed, unless it is followed already.
    pub(super) fn on_failed_attempt(&mut self, op: OperationId) {
        let Some(open) = self.open.get(op) else {
            return;
        };
        let retried = Arc::make_mut(self.retried.get_or_insert_default());
        if retried.writes.contains_key(&op) {
            return;
        }
        if retried.writes.len() >= MAX_FOLLOWED
            && let Some(oldest) = retried
                .writes
                .keys()
                .copied()
                .find(|op| !self.open.contains(*op))
        {
            retried.writes.remove(&oldest);
            retried.doubled.retain(|op| *op != oldest);
        }

        let key = open.request.key;
        let version = open.version.as_ref();
        let record = version.and_then(|version| self.keys[key.index()].record(version.id));
        let first = record.map(|record| AppliedAttempt {
            node: record.coordinator,
            position: record.accepted,
            version: Arc::clone(&record.version),
        });
        let count = match &*open.action {
            KeyOperation::Update(
                update @ (CrdtUpdate::Increment(_) | CrdtUpdate::Decrement(_)),
            ) => Some(update.clone()),
            _ => None,
        };
        let write = RetriedWrite {
            client: open.request.client,
            key,
            count,
            has_key: None,
            attempts: Vec::from_iter(first),
            times_counted: None,
        };
        retried.writes.insert(op, write);
    }

    pub(super) fn on_repetition(&mut self, op: OperationId, has_key: bool) {
        let Some(retried) = self.retried.as_mut().map(Arc::make_mut) else {
            return;
        };
        let Some(write) = retried.writes.get_mut(&op) else {
            return;
        };
        if write.has_key.is_none() && write.count.is_some() {
            retried.repeated_counts += 1;
        }
        write.has_key = Some(has_key);
    }

    /// Notes a version that `op` has made. Returns false if no attempt of `op` has failed.
    #[cold]
    pub(super) fn add_attempt(
        &mut self,
        op: OperationId,
        node: NodeId,
        position: RunPosition,
        version: &Arc<Version>,
    ) -> bool {
        let Some(retried) = self.retried.as_mut().map(Arc::make_mut) else {
            return false;
        };
        let Some(write) = retried.writes.get_mut(&op) else {
            return false;
        };
        let version = Arc::clone(version);
        write.attempts.push(AppliedAttempt {
            node,
            position,
            version,
        });
        if write.count.is_some() && write.attempts.len() > 1 && !retried.doubled.contains(&op) {
            retried.doubled.push(op);
        }
        true
    }

    /// Gives an operation that ends the version which its answer names. Its other versions count as
    /// writes without an acknowledgement.
    #[cold]
    pub(super) fn end_attempts(&mut self, op: OperationId, outcome: &OperationOutcome) {
        let retried = self.retried.as_ref();
        let Some(write) = retried.and_then(|retried| retried.writes.get(&op)) else {
            return;
        };
        for attempt in &write.attempts {
            if let Some(record) = self.keys[write.key.index()].record_mut(attempt.version.id) {
                record.reply = WriteReply::Failed;
            }
        }
        if let OperationOutcome::Written(id) | OperationOutcome::Waited { write: id, .. } = outcome
            && let Some(open) = self.open.get_mut(op)
        {
            open.version = write.made(*id).cloned();
        }
    }

    /// Marks `loser` as superseded if `winner` is another attempt of the same write. The client's
    /// value then stays, so nothing is lost.
    #[cold]
    pub(super) fn supersede_own_attempt(&mut self, key: KeyId, loser: WriteId, winner: WriteId) {
        let Some(retried) = &self.retried else {
            return;
        };
        let history = &mut self.keys[key.index()];
        let made_both =
            |write: &RetriedWrite| write.made(loser).is_some() && write.made(winner).is_some();
        if let Some(record) = history.record_mut(loser)
            && !record.superseded
            && retried.writes.values().any(made_both)
        {
            record.superseded = true;
        }
    }

    /// Notes a changed copy for the end of the step, in which further attempts may take effect.
    #[cold]
    pub(super) fn note_changed_copy(&mut self, node: NodeId, key: KeyId, position: RunPosition) {
        if let Some(retried) = self.retried.as_mut().filter(|it| !it.doubled.is_empty()) {
            Arc::make_mut(retried).changed.push((node, key, position));
        }
    }

    /// Looks for double counts in the copies that the last step has changed.
    #[cold]
    pub(super) fn judge_changed_copies(&mut self, simulation: &Simulation) {
        let Some(retried) = self.retried.as_mut().filter(|it| !it.changed.is_empty()) else {
            return;
        };
        for (node, key, position) in std::mem::take(&mut Arc::make_mut(retried).changed) {
            self.judge_double_counts(node, key, CounterState::Held, position, simulation);
        }
    }

    /// Logs each update of which `state`, a state of the counter `key` at `node`, includes two
    /// attempts.
    #[cold]
    pub(super) fn judge_double_counts(
        &mut self,
        node: NodeId,
        key: KeyId,
        state: CounterState<'_>,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let Some(retried) = &mut self.retried else {
            return;
        };
        let count_of = |op: &OperationId| {
            let write = retried.writes.get(op).filter(|write| write.key == key)?;
            let evidence = write.double_count(node, state, simulation)?;
            let times = Some(evidence.len() - 1);
            (times > write.times_counted).then_some((*op, times, evidence))
        };
        let counts: Vec<_> = retried.doubled.iter().filter_map(count_of).collect();
        for (op, times, evidence) in counts {
            let retried = Arc::make_mut(retried);
            let Some(write) = retried.writes.get_mut(&op) else {
                continue;
            };
            if times == Some(write.attempts.len()) {
                retried.doubled.retain(|other| *other != op);
            }
            if std::mem::replace(&mut write.times_counted, times).is_none() {
                self.anomalies.push(AnomalyNote {
                    position,
                    key,
                    node,
                    client: Some(write.client),
                    op: Some(op),
                    detail: AnomalyDetail::Described {
                        kind: AnomalyKind::CountedTwice,
                        write: None,
                        evidence,
                    },
                });
            }
        }
    }
}

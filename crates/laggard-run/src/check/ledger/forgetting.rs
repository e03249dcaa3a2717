//! Chooses the records that a key forgets. [`ForgottenWrites`](super::forgotten::ForgottenWrites) has the rule.

use std::cell::Cell;

use laggard_sim::{Simulation, data::KeyState};

use super::{
    key_history::KeyHistory,
    write_record::{LossStatus, WriteRecord, WriteReply},
};
use crate::check::WriteOutcome;

/// The limit for remembered writes that some replica lacks, and for all others.
const MAX_WRITES: usize = 512;
/// The limit for writes that may be forgotten; a larger one while a read may still return what they have replaced.
const MAX_SETTLED: usize = 16;
const MAX_SETTLED_DURING_READS: usize = 128;

impl KeyHistory {
    /// Forgets old records once there are too many. It does so in batches, because each batch scans
    /// all records.
    #[inline]
    pub(super) fn forget_old_writes(&mut self, simulation: &Simulation) {
        let limit = if self.open_reads > 0 {
            MAX_SETTLED_DURING_READS
        } else {
            MAX_SETTLED
        };
        let settled = self.writes.len() - self.spreading;
        if settled > limit + limit / 2 || self.spreading > MAX_WRITES + MAX_SETTLED {
            self.forget_beyond(limit, simulation);
        }
    }

    /// A write without an acknowledgement makes no read stale, so those go first.
    #[inline(never)]
    fn forget_beyond(&mut self, limit: usize, simulation: &Simulation) {
        // What all replicas have merged into a counter or a set is held for good.
        let key = self.key;
        let is_crdt = self.is_crdt;
        let states = || {
            simulation
                .node_ids()
                .filter(move |_| !is_crdt)
                .map(|node| simulation.held(node, key))
        };
        let oldest_held = states()
            .flat_map(KeyState::all_versions)
            .map(|version| version.id)
            .min();
        let is_held =
            |write| oldest_held <= Some(write) && states().any(|state| state.contains_id(write));
        let may_go = |record: &WriteRecord| {
            record.missing == 0
                && record.reply != WriteReply::Awaited
                && record.loss != LossStatus::Suspected
                && !is_held(record.id)
        };
        // Those without an acknowledgement, and those with one.
        let class = |record: &WriteRecord| usize::from(record.reply == WriteReply::Acknowledged);
        let mut counts = [0, 0];
        self.writes
            .iter()
            .filter(|record| may_go(record))
            .for_each(|record| counts[class(record)] += 1);
        let candidates = usize::saturating_sub(counts[0] + counts[1], limit);
        let mut quotas = [
            candidates.min(counts[0]),
            candidates.saturating_sub(counts[0]),
        ];
        let mut too_many_spreading = self.spreading.saturating_sub(MAX_WRITES);
        let mut too_many_settled =
            (self.writes.len() - self.spreading - candidates).saturating_sub(MAX_WRITES);
        let leaving = candidates + too_many_spreading + too_many_settled;
        let mut writes = std::mem::take(&mut self.writes);
        let first_active = self.first_active;
        let index = Cell::new(0);
        let is_candidate = Cell::new(false);
        let goes = |record: &mut WriteRecord| {
            index.set(index.get() + 1);
            is_candidate.set(quotas[class(record)] > 0 && may_go(record));
            let excess = if record.missing > 0 {
                &mut too_many_spreading
            } else {
                &mut too_many_settled
            };
            let quota = if is_candidate.get() {
                &mut quotas[class(record)]
            } else {
                excess
            };
            quota.checked_sub(1).map(|left| *quota = left).is_some()
        };
        for record in writes.extract_if(.., goes).take(leaving) {
            if record.missing > 0 {
                self.spreading -= 1;
            }
            if index.get() <= first_active {
                self.first_active -= 1;
            }
            self.forgotten.count += 1;
            if is_candidate.get() || record.loss == LossStatus::Reported {
                self.summarize(record);
            }
        }
        self.writes = writes;
    }

    /// Keeps the outcome of a write whose record goes.
    fn summarize(&mut self, record: WriteRecord) {
        let Some((_, acked)) = record.acked else {
            return;
        };
        let is_replaced = record.superseded || self.is_crdt || record.is_purged();
        if !is_replaced || record.loss == LossStatus::Reported && record.missing > 0 {
            return self.forgotten.outcomes.count(record.loss_outcome());
        }
        self.forgotten.outcomes.count(self.surviving_outcome());
        if self.is_crdt || self.conflicts.uses_log_order() {
            self.forgotten.add_dot(&record.version);
        }
        self.forgotten.add_survivor(record.version, acked);
    }

    /// The outcome of a forgotten write that is not lost.
    pub(super) fn surviving_outcome(&self) -> WriteOutcome {
        if self.is_crdt {
            WriteOutcome::Visible
        } else {
            WriteOutcome::Superseded
        }
    }
}

//! Chooses the records of writes that a key's history forgets. The rule is stated at
//! [`ForgottenWrites`](super::forgotten::ForgottenWrites).

use std::cell::Cell;

use laggard_sim::Simulation;

use super::{
    key_history::KeyHistory,
    write_record::{LossStatus, WriteRecord, WriteReply},
};
use crate::check::WriteOutcome;

/// The maximum number of remembered writes that some replica lacks. The same limit applies
/// separately to all other writes.
const MAX_WRITES: usize = 512;
/// The maximum number of expendable records. A larger limit applies while a read is in progress,
/// because the read may return an old version.
const MAX_SETTLED: usize = 16;
const MAX_SETTLED_DURING_READS: usize = 128;

/// How many records of each kind a key has yet to forget.
struct Quotas {
    /// Expendable records of writes without an acknowledgement.
    unacknowledged: usize,
    /// Expendable records of acknowledged writes.
    acknowledged: usize,
    /// Records of writes that some replica lacks, in excess of [`MAX_WRITES`].
    spreading: usize,
    /// Records of all other writes, in excess of [`MAX_WRITES`].
    settled: usize,
}

impl Quotas {
    fn total(&self) -> usize {
        self.unacknowledged + self.acknowledged + self.spreading + self.settled
    }

    /// Returns the quota that `record` counts towards if it is expendable.
    fn of_expendable(&mut self, record: &WriteRecord) -> &mut usize {
        if record.reply == WriteReply::Acknowledged {
            &mut self.acknowledged
        } else {
            &mut self.unacknowledged
        }
    }
}

/// Decrements `quota` and returns true, unless it is used up.
fn take_one(quota: &mut usize) -> bool {
    if *quota == 0 {
        return false;
    }
    *quota -= 1;
    true
}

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

    /// Forgets records until at most `limit` expendable ones remain, and enforces [`MAX_WRITES`].
    #[inline(never)]
    fn forget_beyond(&mut self, limit: usize, simulation: &Simulation) {
        let key = self.key;
        let states = || simulation.node_ids().map(|node| simulation.held(node, key));
        // A counter or a set holds every merged update for ever, so the record of an update must
        // not be kept just because a replica holds it.
        let oldest_held = if self.is_crdt {
            None
        } else {
            states()
                .filter_map(|state| state.ids().first().copied())
                .min()
        };
        let is_held = |write| {
            oldest_held.is_some_and(|oldest| oldest <= write)
                && states().any(|state| state.contains_id(write))
        };
        // A program may yet show or return any write that it keeps.
        let is_opaque = self.conflicts.is_opaque();
        let is_expendable = |record: &WriteRecord| {
            record.missing == 0
                && record.reply != WriteReply::Awaited
                && record.loss != LossStatus::Suspected
                && !is_held(record.id)
                && !(is_opaque && simulation.may_still_spread(&record.version))
        };

        let mut quotas = self.quotas(limit, is_expendable);
        let leaving = quotas.total();
        let first_active = self.first_active;
        let visited = Cell::new(0);
        let was_expendable = Cell::new(false);
        let must_go = |record: &mut WriteRecord| {
            visited.set(visited.get() + 1);
            let quota = quotas.of_expendable(record);
            was_expendable.set(*quota > 0 && is_expendable(record));
            if was_expendable.get() {
                take_one(quota)
            } else if record.missing > 0 {
                take_one(&mut quotas.spreading)
            } else {
                take_one(&mut quotas.settled)
            }
        };

        let mut writes = std::mem::take(&mut self.writes);
        for record in writes.extract_if(.., must_go).take(leaving) {
            if record.missing > 0 {
                self.spreading -= 1;
            }
            if visited.get() <= first_active {
                self.first_active -= 1;
            }
            self.forgotten.count += 1;
            if was_expendable.get() || record.loss == LossStatus::Reported {
                self.summarize(record);
            }
        }
        self.writes = writes;
    }

    /// Returns how many records must be forgotten. Unacknowledged writes are forgotten first,
    /// because they cannot make a read stale.
    fn quotas(&self, limit: usize, is_expendable: impl Fn(&WriteRecord) -> bool) -> Quotas {
        let mut expendable: usize = 0;
        let mut unacknowledged = 0;
        for record in self.writes.iter().filter(|record| is_expendable(record)) {
            expendable += 1;
            if record.reply != WriteReply::Acknowledged {
                unacknowledged += 1;
            }
        }
        let excess = expendable.saturating_sub(limit);
        Quotas {
            unacknowledged: excess.min(unacknowledged),
            acknowledged: excess.saturating_sub(unacknowledged),
            spreading: self.spreading.saturating_sub(MAX_WRITES),
            settled: (self.writes.len() - self.spreading - excess).saturating_sub(MAX_WRITES),
        }
    }

    /// Adds the outcome of a write to the summary of forgotten writes, because its record is being
    /// dropped.
    fn summarize(&mut self, record: WriteRecord) {
        let Some(acked) = record.acknowledged_at() else {
            return;
        };
        let has_given_way = self.conflicts.is_opaque() && record.loss != LossStatus::Reported;
        let is_replaced = record.superseded || has_given_way || self.is_crdt || record.is_purged();
        let is_reported_lost =
            record.loss == LossStatus::Reported && (record.missing > 0 || record.is_purged());
        if !is_replaced || is_reported_lost {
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

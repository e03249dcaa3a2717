//! The time to consistency (`docs/verdicts.md#time-to-consistency`). Every output takes it from here.
//!
//! It runs from the moment when a replica accepts a write until every current owner of the key has
//! that write, or one that supersedes it. A concurrent write that beats it does not count. A write
//! has *disappeared* if nothing is left of it or its successors before then. Any other write is
//! *open*.

use std::mem;

use laggard_sim::{KeyId, NodeId, Probability, SimDuration, Simulation, data::KeyState};

use super::{
    key_history::KeyHistory,
    losses::is_in_flight,
    open_writes::{OpenWrite, Successors},
    state::{Ledger, MAX_TIMES},
};

/// How long the writes of a run took to reach all their replicas, and how many have not done so.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TimeToConsistency {
    /// The times of the last 4,096 completed writes, in ascending order.
    pub times: Vec<SimDuration>,
    /// The ages of the open writes, in ascending order.
    pub open: Vec<SimDuration>,
    /// The number of writes that disappeared before all their replicas had them.
    pub disappeared: u64,
    /// The number of writes that were not followed, because too many of their key were open.
    pub untracked: u64,
}

impl TimeToConsistency {
    /// Returns the age of the oldest open write.
    pub fn oldest_open(&self) -> Option<SimDuration> {
        self.open.last().copied()
    }

    /// Returns the value that a quantile would have if all open writes completed now.
    pub(in crate::check) fn least_quantile(&self, quantile: Probability) -> Option<SimDuration> {
        let mut all = [&self.times[..], &self.open].concat();
        all.sort_unstable();
        all.get(self.index_of(quantile)).copied()
    }

    /// Returns the value that a quantile would have if no open write ever completed.
    pub(in crate::check) fn greatest_quantile(&self, quantile: Probability) -> Option<SimDuration> {
        self.times.get(self.index_of(quantile)).copied()
    }

    fn index_of(&self, quantile: Probability) -> usize {
        let count = (self.times.len() + self.open.len()) as u64;
        let rank = (count * u64::from(quantile.per_million())).div_ceil(1_000_000);
        usize::try_from(rank.saturating_sub(1)).unwrap_or(usize::MAX)
    }
}

impl Ledger {
    /// Returns the times to consistency, together with the writes that have none.
    pub fn time_to_consistency(&self, simulation: &Simulation) -> TimeToConsistency {
        let now = simulation.position().time;
        let mut result = TimeToConsistency {
            times: self.times_to_consistency().collect(),
            ..TimeToConsistency::default()
        };
        for history in self.keys.iter() {
            let gone = history.disappeared_writes(simulation, |_| false);
            result.disappeared += history.open.disappeared + gone.len() as u64;
            result.untracked += history.open.untracked;
            for (index, write) in history.open.writes.iter().enumerate() {
                if !gone.contains(&index) {
                    result.open.push(now.since(write.accepted.time));
                }
            }
        }
        result.times.sort_unstable();
        result.open.sort_unstable();
        result
    }

    /// Returns only the times of the recent completed writes, in the order of their completion.
    pub fn times_to_consistency(&self) -> impl Iterator<Item = SimDuration> {
        let older = self.times_to_consistency.len().saturating_sub(MAX_TIMES);
        self.times_to_consistency.iter().skip(older).copied()
    }

    /// Begins to follow a write that a replica has just accepted.
    pub(super) fn open_write(&mut self, write: OpenWrite, simulation: &Simulation) {
        let key = write.version.key;
        let history = &mut self.keys[key.index()];
        // The new version vector may also cover writes that have disappeared, so those are closed
        // first. The holders of this step's writes are not known yet.
        let is_new = |other: &OpenWrite| other.accepted == write.accepted;
        for index in history.disappeared_writes(simulation, is_new) {
            history.open.writes.remove(index);
            history.open.disappeared += 1;
        }
        for node in simulation.node_ids() {
            if history.has_write(simulation.held(node, key), &write) {
                self.changed_states.push((key, node));
            }
        }
        history.open.push(write);
    }

    /// Notes that any node may have gained or lost writes of `key` in this step.
    pub(super) fn recheck_key(&mut self, key: KeyId, simulation: &Simulation) {
        if !self.keys[key.index()].open.writes.is_empty() {
            self.changed_states
                .extend(simulation.node_ids().map(|node| (key, node)));
        }
    }

    pub(super) fn recheck_all_keys(&mut self, simulation: &Simulation) {
        for key in (0..self.keys.len()).map(KeyId::at) {
            self.recheck_key(key, simulation);
        }
    }

    /// Gives a time to each write that the last step has completed.
    #[inline(never)]
    pub(super) fn complete_writes(&mut self, simulation: &Simulation) {
        let now = simulation.position().time;
        self.changed_states.dedup();
        for (key, node) in &self.changed_states {
            self.keys[key.index()].update_holder(*node, simulation);
        }
        self.changed_states.dedup_by_key(|(key, _)| *key);
        for (key, _) in self.changed_states.drain(..) {
            let history = &mut self.keys[key.index()];
            for (write, accepted) in history.open.take_complete(&history.owners) {
                self.times_to_consistency.push(now.since(accepted));
                if let Ok(index) = history
                    .writes
                    .binary_search_by_key(&write, |record| record.id)
                {
                    history.writes[index].consistent = Some(now);
                }
            }
            if let Some(since) = history.open.update_lag(&history.owners, simulation) {
                self.series.end_lag(since, now);
            }
        }
    }
}

impl KeyHistory {
    /// True if `held` has `write`, a write on top of it, or another attempt that takes its place.
    fn has_write(&self, held: &KeyState, write: &OpenWrite) -> bool {
        if held.contains(&write.version) || held.covers(&write.version) {
            return true;
        }
        let mut records = held
            .all_versions()
            .iter()
            .filter_map(|version| self.record(version.id));
        self.has_repeated_writes
            && !self.keeps_earlier_writes()
            && records.any(|record| record.op == write.op)
    }

    /// Finds out which of the open writes `node` has now.
    fn update_holder(&mut self, node: NodeId, simulation: &Simulation) {
        let held = simulation.held(node, self.key);
        let purged = if self.is_owner(node) {
            self.or_purged(held)
        } else {
            None
        };
        let held = purged.as_ref().unwrap_or(held);
        let mut successors = Successors::NONE;
        let mut writes = mem::take(&mut self.open.writes);
        for (index, write) in writes.iter_mut().enumerate().rev() {
            if !successors.supersede(write) && !self.has_write(held, write) {
                write.holders.remove(node);
                continue;
            }
            write.holders.insert(node);
            if index > 0 && !self.keeps_earlier_writes() {
                successors.add(write);
            }
        }
        self.open.writes = writes;
    }

    /// Returns the indices of the followed writes that have disappeared, in descending order.
    fn disappeared_writes(
        &self,
        simulation: &Simulation,
        is_exempt: impl Fn(&OpenWrite) -> bool,
    ) -> Vec<usize> {
        let mut gone = Vec::new();
        let mut successors = Successors::NONE;
        for (index, write) in self.open.writes.iter().enumerate().rev() {
            if !write.holders.is_empty() {
                continue;
            }
            let exists = is_exempt(write)
                || successors.supersede(write)
                || is_in_flight(&write.version, simulation);
            if !exists {
                gone.push(index);
            } else if !self.keeps_earlier_writes() {
                successors.add(write);
            }
        }
        gone
    }
}

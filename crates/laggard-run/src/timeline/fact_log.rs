//! The fact log holds the newest facts of a run, up to the playhead. A keyframe keeps only the most
//! recent facts, and after a seek the timeline recomputes the rest.

use std::{cmp::Reverse, collections::BTreeMap};

use laggard_sim::{ChunkedList, EventKind, Fact, NodeId, RunPosition, SharedSort};

/// The fact log keeps at least this many facts before those of the last step.
const KEPT_FACTS: usize = 49_152;

/// The newest facts of a run. Clones share most of their memory.
#[derive(Debug, Clone, Default)]
pub struct FactLog {
    facts: ChunkedList<Fact, 256>,
    complete_since: RunPosition,
}

impl FactLog {
    /// Returns the facts, oldest first. The oldest step may lack its first facts.
    pub fn facts(&self) -> impl DoubleEndedIterator<Item = &Fact> {
        self.facts.iter()
    }

    /// Visits the facts after `step`, oldest first.
    #[inline]
    pub fn visit_after(&self, step: u64, visit: impl FnMut(&Fact)) {
        (self.index_after(step)..self.len())
            .filter_map(|index| self.facts.get(index))
            .for_each(visit);
    }

    /// Returns the number of facts.
    pub fn len(&self) -> usize {
        self.facts.len()
    }

    /// Returns true if the fact log has no facts.
    pub fn is_empty(&self) -> bool {
        self.facts.is_empty()
    }

    /// Returns the position from which on no fact is missing.
    pub fn complete_since(&self) -> RunPosition {
        self.complete_since
    }

    /// Returns each sender with the number of its messages since [`Self::complete_since`], the
    /// busiest first.
    pub fn messages_by_sender(&self) -> Vec<(NodeId, u32)> {
        let mut sent = BTreeMap::new();
        for fact in self.facts() {
            if let EventKind::Sent { from, .. } = fact.kind
                && fact.position >= self.complete_since
            {
                *sent.entry(from).or_default() += 1;
            }
        }
        let mut senders = Vec::from_iter(sent);
        senders.shared_sort_by_key(|(_, count)| Reverse(*count));
        senders
    }

    /// Returns an empty fact log whose facts come after `from`.
    pub(super) fn starting_at(from: RunPosition) -> Self {
        Self {
            facts: ChunkedList::default(),
            complete_since: from,
        }
    }

    /// Moves the facts of one step into the fact log, and forgets the oldest if it is full.
    #[inline]
    pub(super) fn append_step(&mut self, facts: &mut Vec<Fact>) {
        let forgotten = self.facts.forgotten();
        self.facts.keep_newest(KEPT_FACTS + facts.len());
        self.facts.append(facts);
        if self.facts.forgotten() > forgotten {
            self.find_first_whole_step();
        }
    }

    /// Forgets everything after `step`.
    pub(super) fn truncate_after(&mut self, step: u64) {
        self.facts.truncate(self.index_after(step));
    }

    /// Returns a copy that leaves out most facts before `step`. If this fact log is complete from
    /// `step` on, so is the copy.
    pub(super) fn since_step(&self, step: u64) -> Self {
        // The oldest step of the copy does not count as complete, so the copy starts before `last_step`.
        let last_step = self
            .index_after(step)
            .checked_sub(1)
            .and_then(|index| self.facts.get(index))
            .map_or(0, |fact| fact.position.step);
        let start = self
            .facts
            .partition_point(|fact| fact.position.step < last_step);
        let mut copy = Self {
            facts: self.facts.clone_from_index(start.saturating_sub(1)),
            complete_since: self.complete_since,
        };
        if copy.len() < self.len() {
            copy.find_first_whole_step();
        }
        copy
    }

    /// Returns the index of the first fact after `step`.
    fn index_after(&self, step: u64) -> usize {
        self.facts
            .partition_point(|fact| fact.position.step <= step)
    }

    /// Updates `complete_since` after facts were forgotten. The oldest step may have lost some, so it does not count.
    fn find_first_whole_step(&mut self) {
        let oldest_step = self.facts.get(0).map_or(0, |fact| fact.position.step);
        if let Some(fact) = self.facts.get(self.index_after(oldest_step)) {
            self.complete_since = fact.position;
        }
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::{PartitionId, SimTime};

    use super::*;

    /// Returns a fact log whose steps, counted from 1, have these numbers of facts.
    fn fact_log_of(fact_counts: impl IntoIterator<Item = u32>) -> FactLog {
        let mut fact_log = FactLog::default();
        for (step, count) in (1..).zip(fact_counts) {
            let fact = |id| Fact {
                position: RunPosition {
                    step,
                    time: SimTime(step),
                },
                kind: EventKind::PartitionStarted {
                    id: PartitionId(id),
                },
            };
            fact_log.append_step(&mut (0..count).map(fact).collect());
        }
        fact_log
    }

    fn count_since(fact_log: &FactLog, step: u64) -> u64 {
        fact_log
            .facts()
            .filter(|fact| fact.position.step >= step)
            .count() as u64
    }

    #[test]
    fn truncating_keeps_exactly_the_facts_up_to_the_step() {
        let whole = fact_log_of([3; 400]);
        for step in [0, 1, 85, 86, 256, 399, 400] {
            let mut fact_log = whole.clone();
            fact_log.truncate_after(step);
            let expected = whole.facts().filter(|fact| fact.position.step <= step);
            assert!(fact_log.facts().eq(expected), "after step {step}");
        }
    }

    #[test]
    fn a_full_fact_log_has_every_fact_since_it_is_complete() {
        let fact_log = fact_log_of(std::iter::repeat_n(7, 10_000));
        let since = fact_log.complete_since().step;
        assert!(since > 1 && fact_log.len() >= KEPT_FACTS);
        assert_eq!(count_since(&fact_log, since), 7 * (10_001 - since));
    }

    #[test]
    fn the_last_step_keeps_all_its_facts_however_many_they_are() {
        assert_eq!(count_since(&fact_log_of([1_000, 60_000]), 2), 60_000);
    }

    #[test]
    fn a_copy_is_complete_from_the_step_that_was_asked_for() {
        let whole = fact_log_of([3; 400]);
        for step in 1..=400 {
            let copy = whole.since_step(step);
            let since = copy.complete_since().step.max(1);
            assert!(since <= step, "complete since {since}, not {step}");
            assert_eq!(count_since(&copy, since), 3 * (401 - since));
        }
    }
}

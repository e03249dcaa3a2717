//! What replicas come to hold, and which writes are remembered for how long; how stale a value is, and what a read
//! needs of k; which acknowledged writes are gone.

use std::{cell::LazyCell, collections::BTreeMap, ops::ControlFlow, sync::Arc};

use super::{
    Answer, Discarded, KeyLedger, Loss, MAX_CLOSED, MAX_CLOSED_WHILE_READ, MAX_OPEN, Memory, Purge, Record,
    Reply, Staleness, closed::Count,
};
use crate::{
    base::{KeyId, NodeId, RunPosition, SimTime, WriteId},
    check::{ledger::is_kept, reached::Reached, write_outcomes::WriteOutcome},
    data::{ConflictResolution, KeyState, Version},
    sim::Simulation,
};

impl KeyLedger {
    /// A replica's contents changed, or withstood. Gives the times to consistency of the writes that every
    /// replica reflects from now on.
    #[inline]
    pub(in crate::check) fn stored(
        &mut self,
        (node, held, content): (NodeId, &KeyState, u64),
        at: SimTime,
        simulation: &Simulation,
        reached: &mut Reached,
        mut consistent: impl FnMut(&Record),
    ) {
        let conflicts = simulation.settings().conflict_resolution(self.key);
        if conflicts.uses_log_order() {
            self.take_back(node, held);
        }
        let owns = self.owns.contains(node);
        if owns {
            self.recount(node, content);
        }
        let mut closing = false;
        // Mostly there is one: nothing is made ready for many.
        for place in 0..self.open.len() {
            let record = &mut self.open[place];
            if record.reflected(node).is_some() || !reflects(held, record, conflicts) {
                continue;
            }
            record.reflected.set(node, Some(at));
            if !owns {
                continue;
            }
            // Who follows a log may give up what it had.
            if simulation.settings().protocol.has_no_leader() {
                reached.note(node, record.write);
            }
            record.missing -= 1;
            if record.missing == 0 {
                closing = true;
                if record.consistent.is_none() {
                    record.consistent = Some(at);
                    reached.now_everywhere(record.write);
                    consistent(record);
                }
            }
        }
        if !self.wiped.is_empty() {
            self.relearn(node, held, at, conflicts);
        }
        if closing {
            self.close(simulation);
        }
    }

    /// Who lost its disk comes to reflect closed writes once more.
    #[inline(never)]
    fn relearn(&mut self, node: NodeId, held: &KeyState, at: SimTime, conflicts: ConflictResolution) {
        if self.wiped.contains(&node) {
            let comes =
                |record: &Record| record.reflected(node).is_none() && reflects(held, record, conflicts);
            let wanted = |record: &Record| ControlFlow::Continue(comes(record));
            self.closed.change(wanted, |record| record.reflected.set(node, Some(at)));
        }
    }

    /// A member of a replica set may give writes up: it reflects them no longer.
    #[inline(never)]
    fn take_back(&mut self, node: NodeId, held: &KeyState) {
        let undone = |record: &Record| {
            record.reflected(node).is_some() && !held.reflects(&record.version, ConflictResolution::LogOrder)
        };
        let forget = |record: &mut Record| {
            record.reflected.set(node, None);
            record.missing += 1;
        };
        self.open.iter_mut().filter(|record| undone(record)).for_each(forget);
        while let Some(mut record) = self.closed.take(undone) {
            forget(&mut record);
            let place = self.open.partition_point(|open| open.accepted < record.accepted);
            self.open.insert(place, record);
        }
        while self.open.len() > MAX_OPEN {
            self.open.pop_front();
            self.memory = Memory::Partial;
        }
    }

    /// The disk of `node` is gone: it reflects nothing any more.
    pub(in crate::check) fn wiped(&mut self, node: NodeId) {
        if !self.wiped.contains(&node) {
            self.wiped.push(node);
        }
        let owns = self.owns.contains(node);
        for record in &mut self.open {
            record.missing += usize::from(owns && record.reflected(node).is_some());
            record.reflected.set(node, None);
        }
        let knew = |record: &Record| ControlFlow::Continue(record.reflected(node).is_some());
        self.closed.change(knew, |record| record.reflected.set(node, None));
    }

    #[inline(never)]
    pub(super) fn close(&mut self, simulation: &Simulation) {
        let mut index = 0;
        while index < self.open.len() {
            if self.open[index].missing > 0 {
                index += 1;
                continue;
            }
            // Taken from the end, it leaves its place to the next.
            let is_last = index + 1 == self.open.len();
            let record = if is_last { self.open.pop_back() } else { self.open.remove(index) };
            if let Some(record) = record {
                self.closed.push(record);
            }
        }
        let limit = if self.reading > 0 { MAX_CLOSED_WHILE_READ } else { MAX_CLOSED };
        // Several at a time: what the replicas hold must be looked up first.
        if self.closed.count.all > limit + limit / 2 {
            self.forget_over(limit, simulation);
        }
    }

    /// Forgets the oldest finished writes, but for the newest `limit`. A write that is held, or not yet acknowledged,
    /// may still be lost. One that was never acknowledged makes no read stale: it goes first.
    fn forget_over(&mut self, limit: usize, simulation: &Simulation) {
        // What all replicas have merged into a counter or a set can no longer be lost.
        let merged = simulation.settings().is_crdt(self.key);
        let mut states: Vec<&KeyState> = Vec::new();
        for node in (0..self.nodes).map(NodeId::at).filter(|_| !merged) {
            let state = simulation.held(node, self.key);
            // Most hold the same.
            if !states.iter().any(|known| known.digest() == state.digest()) {
                states.push(state);
            }
        }
        let is_held = |record: &Record| states.iter().any(|state| state.contains(&record.version));
        let kept =
            self.closed.iter().filter(|record| record.reply() != Reply::Awaited && is_held(record)).count();
        let Count { all, awaited, failed, .. } = self.closed.count;
        let mut over = (all - awaited - kept).saturating_sub(limit);
        for reply in [Reply::Failure, Reply::Success] {
            if reply == Reply::Success || failed > 0 {
                let gone = |record: &Record| record.reply() == reply && !is_held(record);
                over -= self.closed.forget(over, gone, |record| {
                    self.memory = Memory::Partial;
                    let lost = !record.superseded && !merged && record.purge == Purge::Kept;
                    if record.acked.is_some() {
                        self.forgotten_losses += u64::from(lost);
                        self.forgotten_outcomes.count(match (lost, merged) {
                            (true, _) => Self::loss_outcome(record),
                            (false, true) => WriteOutcome::Visible,
                            (false, false) => WriteOutcome::Superseded,
                        });
                    }
                });
            }
        }
        let too_many = self.closed.count.all.saturating_sub(MAX_OPEN);
        self.closed.forget(too_many, |_| true, |_| self.memory = Memory::Partial);
    }

    #[inline]
    pub(super) fn recount(&mut self, node: NodeId, content: u64) {
        let before = std::mem::replace(&mut self.holding[node.index()], content);
        let (common, holders) = &mut self.common;
        if before == *common {
            *holders -= 1;
        }
        if content == *common {
            *holders += 1;
        } else if *holders == 0 {
            self.count(content);
        }
    }

    /// Counts who holds this: what they agree on, if they do.
    pub(super) fn count(&mut self, content: u64) {
        let holders = self.owners.iter().filter(|node| self.holding[node.index()] == content).count();
        self.common = (content, holders);
    }

    /// How far `held` is behind the first `acks` acknowledged writes; `None` where it is not.
    pub(in crate::check) fn staleness(
        &self,
        held: &KeyState,
        acks: u64,
        simulation: &Simulation,
    ) -> Option<Staleness> {
        // Where a tombstone was forgotten, nothing is what it says.
        let forgotten = match (held, &self.forgotten) {
            (KeyState::Empty, Some(tombstone)) => Some(KeyState::One(Arc::clone(tombstone))),
            (
                KeyState::Empty
                | KeyState::One(_)
                | KeyState::Siblings(_)
                | KeyState::VectorSiblings(_)
                | KeyState::Crdt(_),
                _,
            ) => None,
        };
        let held = forgotten.as_ref().unwrap_or(held);
        let includes = |record: &Record| held.contains(&record.version) || held.covers(&record.version);
        let shown_records = LazyCell::new(|| self.with_records(held));
        let conflicts = simulation.settings().conflict_resolution(self.key);
        // A counter or a set misses every update that it has not seen, however early.
        let is_newer = |record: &Record| {
            held.as_crdt().is_some()
                || shown_records.iter().all(|shown| self.is_newer(record, *shown, conflicts))
        };
        let newer = |record: &&Record| {
            record.acked.is_some_and(|(ack, _)| ack <= acks) && !includes(record) && is_newer(record)
        };
        let mut missing: Vec<&Record> = self.records().filter(newer).collect();
        // A write can still come if anything keeps it, or keeps a lacking write that was made on top of it.
        let comes = |record: &Record| is_kept(&record.version, simulation);
        let heirs = LazyCell::new(|| {
            self.records().filter(|heir| !includes(heir) && comes(heir)).collect::<Vec<_>>()
        });
        missing.retain(|record| {
            let stands_for = |heir: &&Record| heir.version.covers(&record.version) || heir.replaces(record);
            comes(record) || record.superseded && heirs.iter().any(stands_for)
        });
        missing.sort_by_key(|record| record.acked);
        let initial = self.missing_initial(held).filter(|initial| self.is_initial_kept(initial, simulation));
        let since = if initial.is_some() { SimTime::ZERO } else { missing.first()?.acked?.1 };
        let missing = || initial.into_iter().chain(missing.iter().map(|record| &record.version));
        let mut step: Vec<&Version> = Vec::new();
        let mut versions = 0;
        for version in missing() {
            if step.is_empty() || step.iter().any(|earlier| version.context.covers(earlier.dot)) {
                versions += 1;
                step.clear();
            }
            step.push(version);
        }
        Some(Staleness { versions, since, missing: missing().map(|version| version.id).collect() })
    }

    /// The initial value, if `held` lacks it. Every written value is newer, but a counter or a set adds to it.
    pub(in crate::check) fn missing_initial(&self, held: &KeyState) -> Option<&Arc<Version>> {
        let is_empty = held.is_empty() && self.forgotten.is_none();
        let lacks = held.as_crdt().map_or(is_empty, |state| !state.includes_initial_value());
        self.initial.as_ref().filter(|_| lacks)
    }

    /// Whether anything still keeps the initial value, or a write that was made on top of it.
    fn is_initial_kept(&self, initial: &Version, simulation: &Simulation) -> bool {
        if simulation.settings().is_crdt(self.key) {
            let mut states =
                simulation.node_ids().filter_map(|node| simulation.held(node, self.key).as_crdt());
            return states.any(|state| state.includes_initial_value());
        }
        let mut heirs = self.records().map(|record| &record.version).filter(|heir| heir.covers(initial));
        is_kept(initial, simulation) || heirs.any(|heir| is_kept(heir, simulation))
    }

    /// Whether a write is newer than the one shown (SEMANTICS §1): it happened after that, or the two overlap in real
    /// time and it is what the replicas will agree on. Clocks have a say only where time itself has none.
    fn is_newer(
        &self,
        record: &Record,
        (shown, other): (&Version, Option<&Record>),
        conflicts: ConflictResolution,
    ) -> bool {
        record.version.covers(shown)
            || self.initial.as_ref().is_some_and(|initial| initial.id == shown.id)
            || other.is_some_and(|other| record.follows(other))
            || !other.is_some_and(|other| other.follows(record))
                // Whichever a log has later was written on top of the other.
                && !conflicts.uses_log_order()
                && !conflicts.prefers(shown, &record.version)
    }

    /// The shown versions, each with its record if that is remembered.
    fn with_records<'a>(&'a self, held: &'a KeyState) -> Vec<(&'a Version, Option<&'a Record>)> {
        let records = self.records().filter(|record| held.contains(&record.version));
        let records: BTreeMap<WriteId, &Record> = records.map(|record| (record.write, record)).collect();
        held.versions().iter().map(|shown| (&**shown, records.get(&shown.id).copied())).collect()
    }

    /// Notes what a read that began at `asked`, after `acks` acknowledgements, needs of k.
    pub(in crate::check) fn judge_atomicity(
        &mut self,
        held: &KeyState,
        (acks, asked): (u64, SimTime),
        at: RunPosition,
    ) {
        match self.missed_for_certain(held, acks, asked) {
            None => self.atomicity.unjudged += 1,
            Some(missed) => {
                self.atomicity.judged += 1;
                if missed + 1 > self.atomicity.k {
                    (self.atomicity.k, self.atomicity.at) = (missed + 1, at);
                }
            }
        }
    }

    /// How many writes began after the one that was read had been acknowledged, and were acknowledged before
    /// the read began: as far as they are remembered. Equal times are no order.
    fn missed_for_certain(&self, held: &KeyState, acks: u64, begun: SimTime) -> Option<u64> {
        let after = match held {
            KeyState::One(version) => match self.record(version.id) {
                Some(record) => match record.acked {
                    Some((_, acked)) => Some(acked),
                    // It may yet take effect at any time.
                    None => return Some(0),
                },
                // The value that was there at the beginning.
                None => (self.memory == Memory::Whole).then_some(None)?,
            },
            // Once tombstones are purged, deleted values are unknown.
            KeyState::Empty if self.memory == Memory::Partial || self.forgotten.is_some() => return None,
            KeyState::Empty => None,
            KeyState::Siblings(_) | KeyState::VectorSiblings(_) | KeyState::Crdt(_) => return None,
        };
        let missed = self.records().filter(|record| {
            let over = record.acked.is_some_and(|(place, acked)| place <= acks && acked < begun);
            let later = match (after, record.asked.map(|asked| asked.at)) {
                (_, None) => false,
                (None, Some(_)) => true,
                (Some(after), Some(later)) => later > after,
            };
            over && later && !held.contains(&record.version)
        });
        Some(missed.count() as u64)
    }

    /// The remembered write, where it may be lost or may yet be: not where it was written upon, never acknowledged, or
    /// forgotten in good order.
    pub(in crate::check) fn suspected(&self, write: WriteId, simulation: &Simulation) -> Option<&Record> {
        let record = self.record(write)?;
        let never_acked = record.answer == Answer::Given && record.acked.is_none();
        let is_over = never_acked
            || record.superseded && !ordered_by_log(self.key, simulation)
            || record.purge == Purge::Purged && !self.has_risen_anywhere(record, simulation);
        (!is_over).then_some(record)
    }

    /// Writes of tombstones that were forgotten in good order, and are remembered here.
    pub(in crate::check) fn purged_writes(&self) -> impl Iterator<Item = WriteId> {
        let purged = self.records().filter(|record| record.purge == Purge::Purged);
        purged.map(|record| record.version.id)
    }

    pub(in crate::check) fn has_forgotten(&self) -> bool {
        self.forgotten.is_some()
    }

    /// A replica forgot this tombstone.
    pub(in crate::check) fn purged(&mut self, write: WriteId) {
        self.change(write, |record| record.purge = Purge::Purged);
        let Some(version) = self.record(write).map(|record| Arc::clone(&record.version)) else { return };
        let newer = |last: &Arc<Version>| version.last_write_order(last).is_gt();
        if self.forgotten.as_ref().is_none_or(newer) {
            self.forgotten = Some(version);
        }
    }

    /// A member of a replica set gave it up.
    pub(in crate::check) fn discarded(&mut self, write: WriteId) {
        self.change(write, |record| record.discarded = Discarded::ByPrimary);
    }

    /// Whether any replica that knew of this delete holds what it had deleted.
    pub(in crate::check) fn has_risen_anywhere(&self, delete: &Record, simulation: &Simulation) -> bool {
        self.owners.iter().any(|node| self.has_risen(delete, *node, simulation))
    }

    /// Whether `node`, which once knew of this delete, holds what it had deleted.
    fn has_risen(&self, delete: &Record, node: NodeId, simulation: &Simulation) -> bool {
        let conflicts = simulation.settings().conflict_resolution(self.key);
        let deleted = |old: &Arc<Version>| {
            delete.version.context.covers(old.dot) || conflicts.prefers(&delete.version, old)
        };
        delete.reflected(node).is_some() && simulation.held(node, self.key).versions().iter().any(deleted)
    }

    /// Acknowledged writes that are `gone`.
    pub(in crate::check) fn losses(
        &self,
        simulation: &Simulation,
        gone: impl Fn(&Record) -> bool,
    ) -> Vec<Loss> {
        // A delete that was forgotten in good order is done, until what it deleted comes back.
        let undone = |record: &Record| match record.purge {
            Purge::Kept => true,
            Purge::Purged => self.has_risen_anywhere(record, simulation),
        };
        let lost = |record: &&Record| record.acked.is_some() && gone(record) && undone(record);
        let obituary = |record: &Record| Loss {
            key: self.key,
            write: record.version.id,
            value: record.version.value.to_string(),
            coordinator: record.coordinator,
            dropped_for: record.dropped_for,
            reason: record.loss_reason(),
            why: self.loss_text(record, simulation),
        };
        self.records().filter(lost).map(obituary).collect()
    }
}

fn ordered_by_log(key: KeyId, simulation: &Simulation) -> bool {
    simulation.settings().conflict_resolution(key).uses_log_order()
}

/// As [`KeyState::reflects`]: mostly it is the write itself.
#[inline]
fn reflects(held: &KeyState, record: &Record, conflicts: ConflictResolution) -> bool {
    matches!(held, KeyState::One(version) if version.id == record.write)
        || held.reflects(&record.version, conflicts)
}

//! How far a state is behind the acknowledged writes of its key, and the lower bound on k (of
//! k-atomicity) that a read proves.

use std::{cell::LazyCell, sync::Arc};

use laggard_sim::{
    SimDuration, SimTime, Simulation, WriteId,
    data::{KeyState, Version},
};

use super::{
    key_history::{KeyHistory, NEWEST_WRITES},
    write_record::{RealTimeOrder, WriteRecord},
};
use crate::check::Staleness;

impl KeyHistory {
    /// Works like [`Self::staleness`], but caches the digest of a fresh state, because most reads
    /// return the same one.
    pub(super) fn staleness_of_read(
        &mut self,
        held: &KeyState,
        acks: u64,
        simulation: &Simulation,
    ) -> Option<Arc<Staleness>> {
        if self.fresh_digest == Some(held.digest()) {
            return None;
        }
        let newer = self.newer_writes(held);
        if newer.is_empty() && !held.is_empty() && self.missing_initial(held).is_none() {
            self.fresh_digest = Some(held.digest());
            return None;
        }
        let staleness = self.measure(held, newer, acks, simulation)?;
        if held.shows_nothing() && self.ends_deleted(&staleness.missing, simulation) {
            return None;
        }
        Some(Arc::new(staleness))
    }

    /// Returns true if each of the `missing` writes is a delete, or is older than a missing delete.
    /// A read that had seen them all would then find nothing. An expired write counts as a delete.
    fn ends_deleted(&self, missing: &[WriteId], simulation: &Simulation) -> bool {
        let (deletes, values): (Vec<&WriteRecord>, Vec<&WriteRecord>) = missing
            .iter()
            .filter_map(|write| self.record(*write))
            .partition(|record| {
                record.version.value.is_tombstone() || self.has_expired(&record.version, simulation)
            });
        let is_deleted = |value: &&WriteRecord| {
            deletes.iter().any(|delete| {
                self.is_newer(delete, &value.version) && !self.is_newer(value, &delete.version)
            })
        };
        !deletes.is_empty() && values.iter().all(is_deleted)
    }

    /// Returns true if `version` has expired by the clock of the replica that accepted it.
    pub(super) fn has_expired(&self, version: &Version, simulation: &Simulation) -> bool {
        if version.expires.is_none() {
            return false;
        }
        let has_expired_at = |node| simulation.time_left(node, version) == Some(SimDuration::ZERO);
        match self.record(version.id) {
            Some(record) => has_expired_at(record.coordinator),
            None => simulation.node_ids().any(has_expired_at),
        }
    }

    /// Returns how far `held` is behind the first `acks` acknowledged writes, or `None` if it is
    /// not behind them.
    pub(super) fn staleness(
        &self,
        held: &KeyState,
        acks: u64,
        simulation: &Simulation,
    ) -> Option<Staleness> {
        self.measure(held, self.newer_writes(held), acks, simulation)
    }

    /// If `held` is empty and a tombstone was purged, returns the state with that tombstone, which
    /// the empty state stands for. Otherwise returns `None`.
    pub(super) fn or_purged(&self, held: &KeyState) -> Option<KeyState> {
        match &self.purged_tombstone {
            Some(tombstone) if held.is_empty() => Some(KeyState::One(Arc::clone(tombstone))),
            _ => None,
        }
    }

    /// The writes that `held` lacks and that are newer than all it shows, with or without an acknowledgement.
    fn newer_writes(&self, held: &KeyState) -> Vec<&WriteRecord> {
        let purged = self.or_purged(held);
        let held = purged.as_ref().unwrap_or(held);
        // A counter or a set misses every update that it has not seen, however early.
        let shown = if held.as_crdt().is_some() {
            &[]
        } else {
            held.versions()
        };
        let is_newer =
            |record: &&WriteRecord| shown.iter().all(|shown| self.is_newer(record, shown));
        match held {
            KeyState::One(one) => {
                let lacks = |record: &&WriteRecord| {
                    record.id != one.id
                        && !one.context.covers(record.dot)
                        && !(self.conflicts.keeps_revisions() && one.covers(&record.version))
                };
                let has_older = one.context.includes(&self.older_dots);
                let first = if has_older {
                    self.writes.len().saturating_sub(NEWEST_WRITES)
                } else {
                    0
                };
                self.writes[first..]
                    .iter()
                    .filter(lacks)
                    .filter(is_newer)
                    .collect()
            }
            _ => self
                .writes
                .iter()
                .filter(|record| !includes(held, record))
                .filter(is_newer)
                .collect(),
        }
    }

    /// True if a write is newer than the shown version (`docs/verdicts.md#stale-lost-superseded`).
    /// It is newer if it happened later, or if the two overlap in real time and the replicas will
    /// agree on this write. So timestamps decide only between writes that real time does not order.
    fn is_newer(&self, record: &WriteRecord, shown: &Version) -> bool {
        let other = self.record(shown.id);
        // The attempts of one write have the same value.
        if other.is_some_and(|other| other.op == record.op) {
            return false;
        }
        // A program may commit a write at any time until it acknowledges it, even after a timeout.
        if self.conflicts.is_opaque() {
            return other.is_some_and(|other| record.follows(other));
        }
        if record.version.covers(shown) || self.is_initial(shown.id) {
            return true;
        }
        // Without a record of the shown write, real time cannot order the two.
        match other.map_or(RealTimeOrder::Concurrent, |other| {
            record.real_time_order(other)
        }) {
            RealTimeOrder::After => true,
            RealTimeOrder::Before => false,
            RealTimeOrder::Concurrent => self.wins_conflict(&record.version, shown),
        }
    }

    /// True if the replicas will not give up `version` for the concurrent version `shown`.
    fn wins_conflict(&self, version: &Version, shown: &Version) -> bool {
        // A log has no conflicts, because the later of two writes was made on top of the other.
        !self.conflicts.uses_log_order() && !self.conflicts.prefers(shown, version)
    }

    /// True if a copy of the write exists. A finished delete lives on in the replicas that have no
    /// value.
    fn can_still_arrive(&self, record: &WriteRecord, simulation: &Simulation) -> bool {
        // A program that has given the write up once may well refuse every copy in flight.
        if self.conflicts.is_opaque() && record.dropped_for.is_some() {
            let mut nodes = simulation.node_ids();
            return nodes.any(|node| simulation.program_keeps(node, &record.version));
        }
        self.is_kept(&record.version, simulation) || self.is_finished_delete(record, simulation)
    }

    fn measure(
        &self,
        held: &KeyState,
        mut missing: Vec<&WriteRecord>,
        acks: u64,
        simulation: &Simulation,
    ) -> Option<Staleness> {
        let purged = self.or_purged(held);
        let held = purged.as_ref().unwrap_or(held);
        // A write also counts as missing if a missing write that was made on top of it can arrive.
        let heirs = LazyCell::new(|| {
            self.writes
                .iter()
                .filter(|heir| !includes(held, heir) && self.can_still_arrive(heir, simulation))
                .collect::<Vec<_>>()
        });
        missing.retain(|record| {
            let stands_for =
                |heir: &&WriteRecord| heir.version.covers(&record.version) || heir.replaces(record);
            let has_heir = || record.superseded && heirs.iter().any(stands_for);
            record.is_among_acknowledged(acks)
                && (self.can_still_arrive(record, simulation) || has_heir())
        });
        missing.sort_by_key(|record| record.acknowledgement);
        let initial = self
            .missing_initial(held)
            .filter(|initial| self.is_initial_kept(initial, simulation));
        let first_ack = if initial.is_some() {
            SimTime::ZERO
        } else {
            missing.first()?.acknowledgement?.time
        };
        let versions = || {
            initial
                .into_iter()
                .chain(missing.iter().map(|record| &record.version))
        };
        // A state without any write also misses the forgotten ones.
        let has_no_write = held.is_empty()
            || self
                .initial
                .as_ref()
                .is_some_and(|initial| KeyState::digest_of_write(initial.id) == held.digest());
        let (since, steps) = match &self.forgotten.survivors {
            Some(forgotten) if has_no_write && !missing.is_empty() => {
                (first_ack.min(forgotten.since), forgotten.versions)
            }
            _ => (first_ack, 0),
        };
        let missing = versions().map(|version| version.id).collect();
        Some(Staleness {
            versions: steps + count_steps(versions),
            since,
            missing,
        })
    }

    /// Returns the initial value if `held` lacks it. A register with any written value does not
    /// lack it, because that value is newer. A counter or a set can lack it, because updates only
    /// add to the initial value.
    pub(super) fn missing_initial(&self, held: &KeyState) -> Option<&Arc<Version>> {
        let is_empty = held.is_empty() && self.purged_tombstone.is_none();
        let lacks = held
            .as_crdt()
            .map_or(is_empty, |state| !state.includes_initial_value());
        if lacks { self.initial.as_ref() } else { None }
    }

    /// True if anything still keeps the initial value, or a write that was made on top of it.
    fn is_initial_kept(&self, initial: &Version, simulation: &Simulation) -> bool {
        if self.is_crdt {
            let mut states = simulation
                .node_ids()
                .filter_map(|node| simulation.held(node, self.key).as_crdt());
            return states.any(|state| state.includes_initial_value());
        }
        let mut heirs = self
            .writes
            .iter()
            .map(|record| &record.version)
            .filter(|heir| heir.covers(initial));
        self.is_kept(initial, simulation) || heirs.any(|heir| self.is_kept(heir, simulation))
    }

    /// The number of remembered writes that began after the write in `held` was acknowledged, and
    /// were themselves acknowledged before the read began. Events at the same time count as
    /// unordered.
    pub(super) fn certainly_missed(
        &self,
        held: &KeyState,
        acks: u64,
        begun: SimTime,
    ) -> Option<u64> {
        let remembers_all = self.forgotten.count == 0;
        let (later, after) = match held {
            KeyState::One(version) => match self.index_of(version.id) {
                Some(index) => {
                    // A write without an acknowledgement may take effect at any time.
                    let Some(acked) = self.writes[index].acknowledged_at() else {
                        return Some(0);
                    };
                    (index + 1, Some(acked))
                }
                // The initial value.
                None if remembers_all => (0, None),
                None => return None,
            },
            KeyState::Empty if remembers_all && self.purged_tombstone.is_none() => (0, None),
            KeyState::Empty
            | KeyState::Siblings(_)
            | KeyState::VectorSiblings(_)
            | KeyState::Crdt(_) => return None,
        };
        // A later delete may explain a read that found nothing.
        let is_delete = |record: &WriteRecord| {
            record.version.value.is_tombstone() || record.version.expires.is_some()
        };
        if held.shows_nothing() && self.writes[later..].iter().any(is_delete) {
            return None;
        }
        let is_missed = |record: &&WriteRecord| {
            record.is_among_acknowledged(acks)
                && record.acknowledged_at().is_some_and(|time| time < begun)
                && record
                    .request
                    .is_some_and(|request| Some(request.at) > after)
        };
        Some(self.writes[later..].iter().filter(is_missed).count() as u64)
    }
}

fn includes(held: &KeyState, record: &WriteRecord) -> bool {
    held.contains(&record.version) || held.covers(&record.version)
}

/// Counts the versions, with concurrent versions counted as one step.
fn count_steps<'a, I: Iterator<Item = &'a Arc<Version>>>(versions: impl Fn() -> I) -> u64 {
    let mut steps = 0;
    let mut first_of_step = 0;
    for (index, version) in versions().enumerate() {
        let mut step = versions().take(index).skip(first_of_step);
        if index == 0 || step.any(|earlier| version.context.covers(earlier.dot)) {
            steps += 1;
            first_of_step = index;
        }
    }
    steps
}

//! Causal delivery: a replica merges a received version, rejects it, or hides it until its
//! dependencies have arrived.
//!
//! ```text
//! W2 (after W1) ──► replica without W1:  hidden, not acknowledged
//!            W1 ──► the same replica:    W1 is stored, then W2; both are acknowledged
//! ```
//!
//! Under the guarantees monotonic writes and writes-follow-reads, a write names the versions that
//! it follows, as in COPS (Lloyd, Freedman, Kaminsky and Andersen, "Don't settle for eventual",
//! SOSP 2011, §4.3). A replica stores the write only once it has those versions, as far as it
//! replicates their keys. A crash loses the waiting versions, which is safe because they are not
//! acknowledged.
//!
//! A replica sends its current state, not every write that it ever received, so dependencies can
//! form a cycle. Suppose that x2 depends on y1, and that y2 replaces y1 and depends on x2. Once no
//! replica has y1 any more, neither x2 nor y2 can be shown alone. The replica stores such versions
//! together, in one step.
//!
//! Updates of counters and sets never wait, because one state contains many writes.

use std::{borrow::Cow, collections::BTreeSet, sync::Arc};

use super::{
    EventKind, LeaderlessReplica, Placement, ReplicaContext, Store,
    replica::{HeldBackVersion, PendingAck},
    tombstones::is_purgeable,
};
use crate::{
    action::ClusterSettings,
    base::{KeyId, WriteId},
    data::{KeyState, MergeOutcome, Version},
};

/// Splits `held` into parts that can be stored independently.
pub(super) fn parts(held: &KeyState) -> Vec<KeyState> {
    match held {
        KeyState::Empty => Vec::new(),
        KeyState::Siblings(_) => held
            .all_versions()
            .iter()
            .map(|version| KeyState::One(Arc::clone(version)))
            .collect(),
        KeyState::One(_) | KeyState::VectorSiblings(_) | KeyState::Crdt(_) => vec![held.clone()],
    }
}

/// Returns true if `held` includes `dependency` or something newer.
fn has_seen(held: &KeyState, dependency: &Version, settings: &ClusterSettings) -> bool {
    // The shared vector of a set of siblings may cover a dropped sibling, which no replica can send
    // any more.
    let is_covered =
        matches!(held, KeyState::VectorSiblings(_)) && held.history().covers(dependency.dot);
    is_covered || held.reflects(dependency, settings.conflict_resolution(dependency.key))
}

/// Decides which versions a replica may show, by the dependencies that it has now.
#[derive(Clone, Copy)]
pub(crate) struct DependencyCheck<'a> {
    pub(super) store: &'a Store,
    pub(super) placement: Placement<'a>,
    pub(super) settings: &'a ClusterSettings,
}

fn dependency_check<'a>(ctx: &'a ReplicaContext) -> DependencyCheck<'a> {
    DependencyCheck {
        store: ctx.store,
        placement: ctx.inputs.placement,
        settings: ctx.inputs.settings,
    }
}

impl DependencyCheck<'_> {
    /// Returns true if the replica replicates the key of `dependency` and lacks that version.
    pub(crate) fn is_unmet(self, dependency: &Version) -> bool {
        let includes = |held: &KeyState| has_seen(held, dependency, self.settings);
        let purged = self.store.purged_tombstone(dependency.key);
        self.placement.stores(self.store.me, dependency.key)
            && !includes(self.store.held(dependency.key))
            && !purged.is_some_and(|tombstone| includes(&KeyState::One(Arc::clone(tombstone))))
    }

    /// Returns the dependencies that must come before the replica may show `held`.
    pub(crate) fn blocked_by(
        self,
        held: &KeyState,
    ) -> impl DoubleEndedIterator<Item = &Arc<Version>> {
        let is_new = move |version: &&Arc<Version>| {
            let conflicts = self.settings.conflict_resolution(version.key);
            !self.store.held(version.key).reflects(version, conflicts)
        };
        held.all_versions()
            .iter()
            .filter(is_new)
            .flat_map(move |version| {
                let dependencies = version.dependencies.iter().flat_map(|all| all.iter());
                dependencies.filter(move |dependency| {
                    // A later version of a key includes the earlier ones on which it was written.
                    let is_included = || {
                        dependency.key == version.key && has_seen(held, dependency, self.settings)
                    };
                    self.is_unmet(dependency) && !is_included()
                })
            })
    }

    /// Returns true if the replica has all dependencies of `held`.
    fn may_show(self, held: &KeyState) -> bool {
        // Searches from the end, because the newest dependencies are the most likely to be missing.
        self.blocked_by(held).next_back().is_none()
    }

    /// Returns the part of `held` that the replica may show at once.
    pub(super) fn deliverable(self, held: &KeyState) -> Cow<'_, KeyState> {
        match held {
            _ if !held.has_dependencies() => Cow::Borrowed(held),
            KeyState::Siblings(_) => Cow::Owned(
                held.filtered(|version| self.may_show(&KeyState::One(Arc::clone(version)))),
            ),
            _ if self.may_show(held) => Cow::Borrowed(held),
            _ => Cow::Owned(KeyState::Empty),
        }
    }

    /// Returns the indexes of the `states` that the replica may show if it stores them in one
    /// step, because each of their dependencies is already stored or among them.
    fn deliverable_indexes(self, states: &[(KeyId, &KeyState)]) -> Vec<usize> {
        let mut candidates: Vec<usize> = (0..states.len()).collect();
        // Many states wait for the same few versions. A version that is missing once stays missing,
        // because `candidates` only shrinks.
        let mut missing = BTreeSet::new();
        loop {
            let count_before = candidates.len();
            for index in candidates.clone() {
                let is_among_candidates = |dependency: &Version| {
                    candidates.iter().rev().any(|other| {
                        let (key, held) = states[*other];
                        key == dependency.key && has_seen(held, dependency, self.settings)
                    })
                };
                let is_missing = |dependency: &&Arc<Version>| {
                    missing.contains(&Arc::as_ptr(dependency)) || !is_among_candidates(dependency)
                };
                let (_, held) = states[index];
                if let Some(dependency) = self.blocked_by(held).rfind(is_missing) {
                    missing.insert(Arc::as_ptr(dependency));
                    candidates.retain(|other| *other != index);
                }
            }
            if candidates.len() == count_before {
                return candidates;
            }
        }
    }

    /// Returns the parts of `incoming` that the replica may show if it receives all of them at
    /// once.
    pub(super) fn deliverable_together<'a>(
        self,
        incoming: impl Iterator<Item = (KeyId, &'a KeyState)>,
    ) -> Vec<(KeyId, KeyState)> {
        let parts: Vec<(KeyId, KeyState)> = incoming
            .filter(|(key, _)| self.placement.stores(self.store.me, *key))
            .flat_map(|(key, held)| parts(held).into_iter().map(move |part| (key, part)))
            .collect();
        if !parts.iter().any(|(_, part)| part.has_dependencies()) {
            return Vec::new();
        }
        let states: Vec<(KeyId, &KeyState)> =
            parts.iter().map(|(key, part)| (*key, part)).collect();
        let deliverable = self.deliverable_indexes(&states);
        deliverable
            .into_iter()
            .map(|index| parts[index].clone())
            .collect()
    }
}

/// The largest number of versions that wait at one replica. Further ones are dropped, as if the
/// network had lost them.
const MAX_HELD_BACK: usize = 1_024;

impl LeaderlessReplica {
    /// Stores the part of `held` that may be shown and holds back the rest. Then stores older
    /// versions that waited for it. Returns true if nothing of `held` has to wait.
    fn apply_causally(&mut self, key: KeyId, held: &KeyState, ctx: &mut ReplicaContext) -> bool {
        // One sibling may depend on another, so this repeats until no more become deliverable.
        let mut shown = 0;
        loop {
            let ready = dependency_check(ctx).deliverable(held);
            if ready.all_versions().len() == shown {
                break;
            }
            shown = ready.all_versions().len();
            merge_into_store(key, &ready, ctx);
        }

        let has_kept_all = self.hold_back_blocked_parts(key, held, ctx);
        self.release(ctx);
        has_kept_all && self.held_back_indexes(key, held).is_empty()
    }

    /// Holds back the parts of `held` that lack a dependency. Returns false if a part was dropped
    /// because too many versions wait already.
    fn hold_back_blocked_parts(
        &mut self,
        key: KeyId,
        held: &KeyState,
        ctx: &mut ReplicaContext,
    ) -> bool {
        let mut has_kept_all = true;
        for part in parts(held) {
            let first_missing = dependency_check(ctx)
                .blocked_by(&part)
                .next()
                .map(|dependency| dependency.id);
            let (Some(waits_for), Some(write)) = (first_missing, part.newest()) else {
                continue;
            };
            let is_same = |waiting: &HeldBackVersion| waiting.key == key && waiting.held == part;
            if self.held_back.iter().any(is_same) {
                continue;
            }
            if self.held_back.len() == MAX_HELD_BACK {
                has_kept_all = false;
                continue;
            }

            ctx.report(EventKind::HeldBack {
                node: ctx.me,
                key,
                write,
                waits_for,
            });
            self.held_back.push(HeldBackVersion {
                key,
                held: part,
                acks: Vec::new(),
            });
        }
        has_kept_all
    }

    /// Returns the indexes in `held_back` of the parts of `held`.
    fn held_back_indexes(&self, key: KeyId, held: &KeyState) -> Vec<usize> {
        let parts = parts(held);
        let is_part =
            |waiting: &HeldBackVersion| waiting.key == key && parts.contains(&waiting.held);
        (0..self.held_back.len())
            .filter(|index| is_part(&self.held_back[*index]))
            .collect()
    }

    /// Remembers to send `ack` once all of `held` is stored.
    pub(super) fn acknowledge_later(&mut self, key: KeyId, held: &KeyState, ack: PendingAck) {
        for index in self.held_back_indexes(key, held) {
            let acks = &mut self.held_back[index].acks;
            match acks
                .iter_mut()
                .find(|earlier| earlier.is_for_same_write(ack))
            {
                Some(earlier) => earlier.attempt = ack.attempt,
                None => acks.push(ack),
            }
        }
    }

    /// Stores the held-back versions whose dependencies have arrived, and then those that depend
    /// only on each other.
    fn release(&mut self, ctx: &mut ReplicaContext) {
        // N may have changed since: the replica drops versions of keys that it no longer
        // replicates.
        self.held_back
            .retain(|waiting| ctx.inputs.placement.stores(ctx.me, waiting.key));
        loop {
            while let Some(index) = self
                .held_back
                .iter()
                .position(|waiting| dependency_check(ctx).may_show(&waiting.held))
            {
                let waiting = self.held_back.remove(index);
                self.deliver(waiting, ctx);
            }

            let waiting: Vec<(KeyId, &KeyState)> = self.held_back().collect();
            let together = dependency_check(ctx).deliverable_indexes(&waiting);
            if together.is_empty() {
                return;
            }
            // Removes from the end, so that the other indexes stay valid.
            let released: Vec<_> = together
                .iter()
                .rev()
                .map(|index| self.held_back.remove(*index))
                .collect();
            for waiting in released.into_iter().rev() {
                self.deliver(waiting, ctx);
            }
        }
    }

    /// Stores a held-back version, and acknowledges each write of which no other part still waits.
    fn deliver(&mut self, waiting: HeldBackVersion, ctx: &mut ReplicaContext) {
        merge_into_store(waiting.key, &waiting.held, ctx);
        for ack in waiting.acks {
            let mut remaining = self.held_back.iter().flat_map(|other| &other.acks);
            if !remaining.any(|other| other.is_for_same_write(ack)) {
                ack.send(ctx);
            }
        }
    }

    /// Returns the key and data of each held-back version, oldest first.
    pub(crate) fn held_back(&self) -> impl Iterator<Item = (KeyId, &KeyState)> {
        self.held_back
            .iter()
            .map(|waiting| (waiting.key, &waiting.held))
    }

    /// Merges `held` into the store and reports the changes. Ignores keys that this replica does
    /// not hold. Returns false if some of `held` must wait for other writes, or is dropped.
    pub(super) fn apply_version(
        &mut self,
        key: KeyId,
        held: &KeyState,
        ctx: &mut ReplicaContext,
    ) -> bool {
        let is_known = !self.holds_back() && ctx.store.held(key).is_same_write(held);
        if is_known || !ctx.stores(key) {
            return true;
        }
        if let Some(rest) = plausible_part(key, held, ctx) {
            if !rest.is_empty() {
                self.apply_version(key, &rest, ctx);
            }
            // The sender gets no acknowledgement, as if the network had lost the rejected versions.
            return false;
        }
        if self.holds_back() || held.has_dependencies() {
            return self.apply_causally(key, held, ctx);
        }
        merge_into_store(key, held, ctx);
        true
    }
}

/// Returns `held` without the versions whose timestamps the clock rejects as implausible, or `None`
/// if it accepts all. The replica's own writes and the versions that it already holds are always
/// accepted. Counters and sets have no timestamps to check.
pub(super) fn plausible_part(
    key: KeyId,
    held: &KeyState,
    ctx: &ReplicaContext,
) -> Option<KeyState> {
    let clocks = ctx.inputs.settings.clocks;
    if clocks.accepts_all() {
        return None;
    }
    let is_plausible = |version: &Arc<Version>| {
        clocks.accepts(version.stamp, ctx.inputs.clock)
            || ctx.inputs.placement.actors().node_of(version.dot.actor) == ctx.me
            || ctx.store.held(key).contains(version)
    };
    if held.as_crdt().is_some() || held.all_versions().iter().all(is_plausible) {
        return None;
    }
    if matches!(held, KeyState::VectorSiblings(_)) {
        // Siblings that share one vector are accepted together or not at all.
        return Some(KeyState::Empty);
    }
    Some(held.filtered(is_plausible))
}

/// Merges data into the store after its dependencies have come, and reports the result.
fn merge_into_store(key: KeyId, held: &KeyState, ctx: &mut ReplicaContext) {
    let Some(mut write) = held.newest() else {
        return;
    };
    if ctx.store.held(key).is_empty() && is_purgeable(held, ctx.inputs.clock, ctx.inputs.settings) {
        // The next compaction would purge this tombstone again, so it is not stored.
        return;
    }

    // The event names the newest write that is new to the store.
    if let Some(incoming) = held.as_crdt()
        && let Some(stored) = ctx.store.held(key).as_crdt()
        && let Some(unseen) = incoming.newest_unseen_by(stored)
    {
        write = unseen;
    }
    let has_siblings = held.all_versions().len() > 1;
    let before = has_siblings.then(|| ctx.store.held(key).clone());

    let conflicts = ctx.conflicts(key);
    match ctx.store.merge(key, held, conflicts) {
        MergeOutcome::Unchanged => {}
        MergeOutcome::Rejected { winner, relation } => {
            ctx.report(EventKind::Rejected {
                node: ctx.me,
                key,
                write,
                winner,
                relation,
            });
        }
        MergeOutcome::Stored { over } => {
            let stored = ctx.store.held(key);
            if let Some(before) = before {
                write = newest_added(held, &before, stored).unwrap_or(write);
            }
            let content = stored.digest();
            ctx.report(EventKind::Stored {
                node: ctx.me,
                key,
                write,
                content,
                over,
            });
        }
    }
}

/// Returns the newest write of `incoming` that is in `stored` and was not in `before`.
fn newest_added(incoming: &KeyState, before: &KeyState, stored: &KeyState) -> Option<WriteId> {
    let mut ids = incoming.ids().iter().copied();
    ids.rfind(|id| !before.contains_id(*id) && stored.contains_id(*id))
}

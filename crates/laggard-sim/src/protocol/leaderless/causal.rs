//! Received versions: the replica merges them, rejects them, or hides them until their dependencies have come
//! (causal delivery).
//!
//! ```text
//! W2 (after W1) ──► replica without W1:  hidden, not acknowledged
//!            W1 ──► the same replica:    W1 is stored, then W2; both are acknowledged
//! ```
//!
//! A write under the guarantees monotonic writes or writes-follow-reads names the versions that it follows,
//! as in COPS (Lloyd, Freedman, Kaminsky and Andersen, "Don't settle for eventual", SOSP 2011, §4.3). A
//! replica commits it only once it has them. Here it checks those whose keys it replicates. Versions that
//! wait are volatile, but their senders have no acknowledgement.
//!
//! A replica sends its present state, not all writes that it ever received. So a version may depend on one
//! that no replica has any more, and only a later version replaces that one: x2 after y1, y2 on top of y1 and
//! after x2. Neither could ever be shown alone. The replica stores them together, in one step.
//!
//! Updates of counters and sets never wait: a state contains many writes.

use std::{collections::BTreeSet, sync::Arc};

use super::{
    EventKind, LeaderlessMessage, LeaderlessReplica, Placement, ReplicaContext, Store,
    replica::HeldBackVersion, replica_of, tombstones::is_purgeable,
};
use crate::{
    action::ClusterSettings,
    base::{KeyId, NodeId, OperationId, WriteId},
    data::{KeyState, MergeOutcome, Version},
};

/// Splits `held` into parts that can be stored one without the other.
pub(super) fn parts(held: &KeyState) -> Vec<KeyState> {
    match held {
        KeyState::Empty => Vec::new(),
        KeyState::Siblings(_) => held
            .all_versions()
            .iter()
            .map(|v| KeyState::One(Arc::clone(v)))
            .collect(),
        KeyState::One(_) | KeyState::VectorSiblings(_) | KeyState::Crdt(_) => vec![held.clone()],
    }
}

/// True if `held` includes `dependency` or something newer. One vector for several siblings may stand for one
/// that was dropped: no replica can send that one any more.
fn has_seen(held: &KeyState, dependency: &Version, settings: &ClusterSettings) -> bool {
    let passed =
        matches!(held, KeyState::VectorSiblings(_)) && held.history().covers(dependency.dot);
    passed || held.reflects(dependency, settings.conflict_resolution(dependency.key))
}

pub(super) fn has_no_dependencies(held: &KeyState) -> bool {
    held.all_versions()
        .iter()
        .all(|version| version.dependencies.is_none())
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
    /// True if the replica must have `dependency`, and has not. It ignores keys that it does not replicate.
    pub(crate) fn is_unmet(self, dependency: &Version) -> bool {
        let includes = |held: &KeyState| has_seen(held, dependency, self.settings);
        let purged = self.store.purged_tombstone(dependency.key);
        self.placement.is_owner(self.store.me, dependency.key)
            && !includes(self.store.held(dependency.key))
            && !purged.is_some_and(|tombstone| includes(&KeyState::One(Arc::clone(tombstone))))
    }

    /// The dependencies that must come before the replica may show `held`.
    pub(crate) fn blocked_by(
        self,
        held: &KeyState,
    ) -> impl DoubleEndedIterator<Item = &Arc<Version>> {
        let is_news = move |it: &&Arc<Version>| {
            !self
                .store
                .held(it.key)
                .reflects(it, self.settings.conflict_resolution(it.key))
        };
        held.all_versions()
            .iter()
            .filter(is_news)
            .flat_map(move |version| {
                // A later version of a key includes the earlier ones on which it was written.
                let is_brought =
                    move |it: &Version| it.key == version.key && has_seen(held, it, self.settings);
                let dependencies = version.dependencies.iter().flat_map(|all| all.iter());
                dependencies.filter(move |it| self.is_unmet(it) && !is_brought(it))
            })
    }

    /// The newest dependencies are the most likely to be missing.
    fn may_show(self, held: &KeyState) -> bool {
        self.blocked_by(held).next_back().is_none()
    }

    /// The part of `held` that the replica may show at once.
    pub(super) fn deliverable(self, held: &KeyState) -> KeyState {
        match held {
            _ if has_no_dependencies(held) => held.clone(),
            KeyState::Siblings(_) => {
                held.filtered(|version| self.may_show(&KeyState::One(Arc::clone(version))))
            }
            _ if self.may_show(held) => held.clone(),
            _ => KeyState::Empty,
        }
    }

    /// The indexes of the states that the replica may show if it stores them in one step: all their
    /// dependencies are here or among them.
    fn deliverable_indexes(self, all: &[(KeyId, &KeyState)]) -> Vec<usize> {
        let mut free: Vec<usize> = (0..all.len()).collect();
        // Many states wait for the same few versions. Each that is missing stays so, because `free` only shrinks.
        let mut missing = BTreeSet::new();
        loop {
            let before = free.len();
            for index in free.clone() {
                let brings = |dependency: &Version| {
                    let mut states = free.iter().rev().map(|other| all[*other]);
                    states.any(|(key, held)| {
                        key == dependency.key && has_seen(held, dependency, self.settings)
                    })
                };
                let is_missing =
                    |it: &&Arc<Version>| missing.contains(&Arc::as_ptr(it)) || !brings(it);
                if let Some(dependency) = self.blocked_by(all[index].1).rfind(is_missing) {
                    missing.insert(Arc::as_ptr(dependency));
                    free.retain(|other| *other != index);
                }
            }
            if free.len() == before {
                return free;
            }
        }
    }

    /// The parts of `coming` that the replica may show if it receives all of it, and not otherwise.
    pub(super) fn deliverable_together<'a>(
        self,
        coming: impl Iterator<Item = (KeyId, &'a KeyState)>,
    ) -> Vec<(KeyId, KeyState)> {
        let parts: Vec<(KeyId, KeyState)> = coming
            .filter(|(key, _)| self.placement.is_owner(self.store.me, *key))
            .flat_map(|(key, held)| parts(held).into_iter().map(move |part| (key, part)))
            .collect();
        if parts.iter().all(|(_, part)| has_no_dependencies(part)) {
            return Vec::new();
        }
        let all: Vec<(KeyId, &KeyState)> = parts.iter().map(|(key, part)| (*key, part)).collect();
        let free = self.deliverable_indexes(&all);
        free.into_iter().map(|index| parts[index].clone()).collect()
    }
}

/// Further versions are dropped, as if the network had lost them.
const MAX_HELD_BACK: usize = 1_024;

impl LeaderlessReplica {
    /// Stores the part of `held` that may be shown and holds back the rest. Then stores older versions that
    /// waited for it. Returns true if nothing of `held` has to wait.
    fn apply_causally(&mut self, key: KeyId, held: &KeyState, ctx: &mut ReplicaContext) -> bool {
        let mut shown = 0;
        loop {
            let ready = dependency_check(ctx).deliverable(held);
            if ready.all_versions().len() == shown {
                break;
            }
            // One sibling may depend on another.
            shown = ready.all_versions().len();
            merge_into_store(key, &ready, ctx);
        }
        let mut is_dropped = false;
        for part in parts(held) {
            let first = dependency_check(ctx)
                .blocked_by(&part)
                .next()
                .map(|dependency| dependency.id);
            let (Some(waits_for), Some(write)) = (first, part.newest()) else {
                continue;
            };
            if self
                .held_back
                .iter()
                .any(|waiting| waiting.key == key && waiting.held == part)
            {
                continue;
            }
            if self.held_back.len() == MAX_HELD_BACK {
                is_dropped = true;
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
                acknowledge: Vec::new(),
            });
        }
        self.release(ctx);
        !is_dropped && self.held_back_indexes(key, held).is_empty()
    }

    /// The indexes in `held_back` of the parts of `held`.
    fn held_back_indexes(&self, key: KeyId, held: &KeyState) -> Vec<usize> {
        let parts = parts(held);
        let is_part =
            |waiting: &HeldBackVersion| waiting.key == key && parts.contains(&waiting.held);
        (0..self.held_back.len())
            .filter(|index| is_part(&self.held_back[*index]))
            .collect()
    }

    /// Sends the acknowledgement to `from` once all of `held` is stored.
    pub(super) fn acknowledge_later(
        &mut self,
        (key, held): (KeyId, &KeyState),
        (from, op, attempt): (NodeId, OperationId, u32),
    ) {
        for index in self.held_back_indexes(key, held) {
            let acknowledge = &mut self.held_back[index].acknowledge;
            match acknowledge
                .iter_mut()
                .find(|(to, of, _)| (*to, *of) == (from, op))
            {
                Some((_, _, newest)) => *newest = attempt,
                None => acknowledge.push((from, op, attempt)),
            }
        }
    }

    /// Stores held-back versions whose dependencies have come, one after another; then those that depend only
    /// on each other.
    fn release(&mut self, ctx: &mut ReplicaContext) {
        // N may have changed since: the replica drops versions of keys that it no longer replicates.
        self.held_back
            .retain(|waiting| ctx.inputs.placement.is_owner(ctx.me, waiting.key));
        loop {
            while let Some(index) = self
                .held_back
                .iter()
                .position(|it| dependency_check(ctx).may_show(&it.held))
            {
                let waiting = self.held_back.remove(index);
                self.deliver(waiting, ctx);
            }
            let waiting: Vec<(KeyId, &KeyState)> = self.held_back().collect();
            let together = dependency_check(ctx).deliverable_indexes(&waiting);
            if together.is_empty() {
                return;
            }
            // From the end, so that the other indexes stay valid.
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

    fn deliver(&mut self, waiting: HeldBackVersion, ctx: &mut ReplicaContext) {
        let HeldBackVersion {
            key,
            held,
            acknowledge,
        } = waiting;
        merge_into_store(key, &held, ctx);
        for (to, op, attempt) in acknowledge {
            let same = |(node, of, _): &(NodeId, OperationId, u32)| (*node, *of) == (to, op);
            if !self
                .held_back
                .iter()
                .any(|waiting| waiting.acknowledge.iter().any(same))
            {
                ctx.send(to, LeaderlessMessage::WriteAck { op, attempt });
            }
        }
    }

    /// The held-back versions, oldest first: key and data.
    pub(crate) fn held_back(&self) -> impl Iterator<Item = (KeyId, &KeyState)> {
        self.held_back
            .iter()
            .map(|waiting| (waiting.key, &waiting.held))
    }

    /// Merges `held` into the store and reports the changes. Ignores keys that this replica does not hold.
    /// Returns false if some of `held` must wait for other writes, or is dropped.
    pub(super) fn apply_version(
        &mut self,
        key: KeyId,
        held: &KeyState,
        ctx: &mut ReplicaContext,
    ) -> bool {
        if !self.holds_back() && ctx.store.held(key).is_same_write(held) || !ctx.owns(key) {
            return true;
        }
        if let Some(rest) = plausible_part(key, held, ctx) {
            if !rest.is_empty() {
                self.apply_version(key, &rest, ctx);
            }
            // The sender gets no acknowledgement, as if the network had lost the rejected versions.
            return false;
        }
        if self.holds_back() || !has_no_dependencies(held) {
            return self.apply_causally(key, held, ctx);
        }
        merge_into_store(key, held, ctx);
        true
    }
}

/// `held` without the versions whose stamps the clock rejects as implausible; `None` if it accepts all. It
/// always accepts the replica's own writes and versions that it holds already. Counters and sets have no
/// stamps to check.
pub(super) fn plausible_part(
    key: KeyId,
    held: &KeyState,
    ctx: &ReplicaContext,
) -> Option<KeyState> {
    let clocks = ctx.inputs.settings.clocks;
    if clocks.accepts_all() {
        return None;
    }
    let believes = |version: &Arc<Version>| {
        clocks.accepts(version.stamp, ctx.inputs.clock)
            || replica_of(version.dot.node, ctx.inputs.placement.nodes).0 == ctx.me
            || ctx.store.held(key).contains(version)
    };
    if held.as_crdt().is_some() || held.all_versions().iter().all(believes) {
        return None;
    }
    // Siblings that share one vector are accepted together or not at all.
    Some(if matches!(held, KeyState::VectorSiblings(_)) {
        KeyState::Empty
    } else {
        held.filtered(believes)
    })
}

/// Merges data into the store after its dependencies have come, and reports the result.
fn merge_into_store(key: KeyId, held: &KeyState, ctx: &mut ReplicaContext) {
    let Some(write) = held.newest() else { return };
    if ctx.store.held(key).is_empty() && is_purgeable(held, ctx.inputs.clock, ctx.inputs.settings) {
        // The next compaction would purge it again.
        return;
    }
    let crdts = held.as_crdt().zip(ctx.store.held(key).as_crdt());
    let write = crdts
        .and_then(|(new, old)| new.newest_unseen_by(old))
        .unwrap_or(write);
    // The store may hold some of several versions already.
    let several = (held.all_versions().len() > 1).then(|| ctx.store.held(key).write_ids());
    match ctx
        .store
        .merge(key, held, ctx.inputs.settings.conflict_resolution(key))
    {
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
            let now = ctx.store.held(key);
            let newest_of = |old: Vec<WriteId>| {
                let is_new = |id: &&WriteId| {
                    old.binary_search(id).is_err()
                        && held.all_versions().iter().any(|v| v.id == **id)
                };
                now.write_ids().iter().rev().find(is_new).copied()
            };
            let write = several.and_then(newest_of).unwrap_or(write);
            let content = now.digest();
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

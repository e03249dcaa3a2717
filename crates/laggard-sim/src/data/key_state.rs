//! The state of one key, and how two states merge.
//!
//! ```text
//! last write wins   {w3}  ⊔ {w5}      → {w5}       the larger stamp, in any order of arrival
//! siblings          {w3}  ⊔ {w5}      → {w3,w5}    unless one descends from the other
//! winner            {w3}  ⊔ {w5}      → {w5,w3}    the same, and only the first is shown
//! vector siblings   {w3}  ⊔ {w5}      → {w3,w5}    unless one *set* descends from the other
//! counters, sets    +1    ⊔ +2        → +3         the updates of both sides
//! ```
//!
//! Merging is commutative, associative and idempotent. Vector siblings and truncated histories are
//! the exceptions, because their known flaw is that the result depends on the order of merges.
//! Every version keeps its context under every policy, so the simulation can always tell which
//! version was dropped, and whether it was concurrent.

use std::sync::Arc;

use super::{
    CausalOrder, ConflictResolution, CrdtState, Dot, Version, VersionVector,
    conflicts::revision_order,
    siblings::{SiblingSet, versions_missing_from},
};
use crate::base::{WriteId, mix};

/// The current versions of one key, at a replica or in a message.
#[derive(Debug, Default)]
pub enum KeyState {
    /// No version. The key was never written here, or its tombstone was purged.
    #[default]
    Empty,
    /// Exactly one version.
    One(Arc<Version>),
    /// Two or more concurrent versions.
    Siblings(Arc<Siblings>),
    /// Two or more versions that share one vector.
    VectorSiblings(Arc<VectorSiblings>),
    /// A counter or a set.
    Crdt(Arc<CrdtState>),
}

/// Concurrent versions, in the order of their ids. If the policy picks a winner, the winner comes
/// first and is the only version shown.
#[derive(Debug, Clone)]
pub struct Siblings {
    set: SiblingSet,
    shown: usize,
}

/// Siblings that share one vector.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VectorSiblings {
    /// The vector that covers all of the siblings.
    pub vector: VersionVector,
    /// In the order of their ids.
    set: SiblingSet,
}

/// The effect of a merge on the receiving side.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MergeOutcome {
    /// The incoming state had nothing new.
    Unchanged,
    /// The incoming version lost to a version that the receiver holds.
    Rejected {
        /// The version that the receiver keeps.
        winner: WriteId,
        /// The relation of the incoming version to the winner.
        relation: CausalOrder,
    },
    /// The receiver now holds the incoming version.
    Stored {
        /// A version that it replaced, if any, and the relation of the incoming version to that
        /// one.
        over: Option<(WriteId, CausalOrder)>,
    },
}

impl Clone for KeyState {
    /// Handles a single version inline, because it is the usual case and a derived clone would go
    /// through a jump table.
    #[inline]
    fn clone(&self) -> Self {
        if let Self::One(version) = self {
            Self::One(Arc::clone(version))
        } else {
            self.clone_any()
        }
    }
}

impl Eq for KeyState {}

impl PartialEq for KeyState {
    /// Compares the ids of the versions, which are immutable. Counters and sets compare their
    /// applied updates.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::One(one), Self::One(other)) => one.id == other.id,
            (Self::Crdt(state), Self::Crdt(other)) => state == other,
            (Self::Crdt(_), _) | (_, Self::Crdt(_)) => false,
            (Self::VectorSiblings(set), Self::VectorSiblings(other))
                if set.vector != other.vector =>
            {
                false
            }
            _ => {
                let id = |version: &Arc<Version>| version.id;
                let own = self.all_versions().iter().map(id);
                own.eq(other.all_versions().iter().map(id))
            }
        }
    }
}

impl KeyState {
    #[inline(never)]
    fn clone_any(&self) -> Self {
        match self {
            Self::Empty => Self::Empty,
            Self::One(version) => Self::One(Arc::clone(version)),
            Self::Siblings(siblings) => Self::Siblings(Arc::clone(siblings)),
            Self::VectorSiblings(siblings) => Self::VectorSiblings(Arc::clone(siblings)),
            Self::Crdt(state) => Self::Crdt(Arc::clone(state)),
        }
    }

    /// Returns a stable digest, which is equal for states that hold the same versions.
    #[inline]
    pub fn digest(&self) -> u64 {
        if let Self::One(version) = self {
            Self::digest_of_write(version.id)
        } else {
            self.compute_digest()
        }
    }

    #[inline(never)]
    fn compute_digest(&self) -> u64 {
        match self {
            Self::Empty => 0,
            Self::One(version) => Self::digest_of_write(version.id),
            Self::Siblings(siblings) => siblings.set.digest(),
            Self::VectorSiblings(shared) => shared.set.digest() ^ digest_vector(&shared.vector),
            Self::Crdt(state) if state.includes_initial_value() => digest_vector(state.seen()),
            Self::Crdt(state) => mix(digest_vector(state.seen()) ^ 1),
        }
    }

    /// Returns the digest of a state that holds this write alone.
    pub fn digest_of_write(write: WriteId) -> u64 {
        u64::from(write.0) + 1
    }

    /// Returns the write, if the state is exactly one version.
    #[inline]
    pub fn single_write(&self) -> Option<WriteId> {
        if let Self::One(version) = self {
            Some(version.id)
        } else {
            None
        }
    }

    /// Returns true if both are the same single version, as in most gossip.
    #[inline]
    pub(crate) fn is_same_write(&self, other: &Self) -> bool {
        matches!((self, other), (Self::One(one), Self::One(other)) if one.id == other.id)
    }

    /// Returns true if the state has no version.
    pub fn is_empty(&self) -> bool {
        matches!(self, Self::Empty)
    }

    /// Returns every version, shown or hidden.
    pub fn all_versions(&self) -> &[Arc<Version>] {
        if let Self::Siblings(siblings) = self {
            siblings.set.versions()
        } else {
            self.versions()
        }
    }

    /// Returns the ids of all versions, shown or hidden, in ascending order.
    pub fn ids(&self) -> &[WriteId] {
        match self {
            Self::Empty => &[],
            Self::One(version) => std::slice::from_ref(&version.id),
            Self::Siblings(siblings) => siblings.set.ids(),
            Self::VectorSiblings(shared) => shared.set.ids(),
            Self::Crdt(state) => std::slice::from_ref(&state.as_version().id),
        }
    }

    /// Returns true if any version, shown or hidden, must wait for other writes.
    #[inline]
    pub(crate) fn has_dependencies(&self) -> bool {
        if let Self::Siblings(siblings) = self {
            return siblings.set.has_dependencies();
        }
        let mut versions = self.versions().iter();
        versions.any(|version| version.dependencies.is_some())
    }

    /// Returns the shown versions: none, one or several. A counter or a set is one version with its
    /// current value.
    #[inline]
    pub fn versions(&self) -> &[Arc<Version>] {
        match self {
            Self::Empty => &[],
            Self::One(version) => std::slice::from_ref(version),
            Self::Siblings(siblings) => &siblings.set.versions()[..siblings.shown],
            Self::VectorSiblings(shared) => shared.set.versions(),
            Self::Crdt(state) => std::slice::from_ref(state.as_version()),
        }
    }

    /// Returns the state of a counter or a set, or `None` for other values.
    pub fn as_crdt(&self) -> Option<&Arc<CrdtState>> {
        if let Self::Crdt(state) = self {
            Some(state)
        } else {
            None
        }
    }

    /// Returns true if `write` is one of the versions, or an update that this counter or set has
    /// applied.
    pub fn contains(&self, write: &Version) -> bool {
        if let Self::Crdt(state) = self {
            state.seen().covers(write.dot)
        } else {
            self.contains_id(write.id)
        }
    }

    /// Returns true if `write` is one of the versions. Always false for a counter or a set.
    #[inline]
    pub fn contains_id(&self, write: WriteId) -> bool {
        match self {
            Self::Siblings(siblings) => siblings.set.contains(write),
            Self::VectorSiblings(shared) => shared.set.contains(write),
            Self::One(version) => version.id == write,
            Self::Empty | Self::Crdt(_) => false,
        }
    }

    /// Returns true if [`Version::covers`] is true for any version, shown or hidden.
    pub fn covers(&self, write: &Version) -> bool {
        match self {
            Self::Siblings(siblings) => siblings.set.covers(write),
            Self::VectorSiblings(shared) => shared.set.covers(write),
            Self::Empty | Self::One(_) | Self::Crdt(_) => {
                self.versions().iter().any(|held| held.covers(write))
            }
        }
    }

    /// Returns true if the state contains `write` and does not hide it behind a winner.
    pub fn shows(&self, write: &Version) -> bool {
        self.contains(write)
            && self
                .hidden_versions()
                .iter()
                .all(|version| version.id != write.id)
    }

    /// Returns true if a reader finds no value, because the key is absent or deleted.
    pub fn shows_nothing(&self) -> bool {
        self.versions()
            .iter()
            .all(|version| version.value.is_tombstone())
    }

    /// Returns the versions that lost against the shown winner, but are still stored.
    pub fn hidden_versions(&self) -> &[Arc<Version>] {
        &self.all_versions()[self.versions().len()..]
    }

    /// Keeps only the versions for which `keeps` is true.
    #[must_use]
    pub fn filtered(&self, keeps: impl Fn(&Arc<Version>) -> bool) -> Self {
        let kept = self.all_versions().iter().filter(|version| keeps(version));
        Self::from_versions(kept.cloned().collect(), self.versions().len())
    }

    /// Returns a state with `versions` that shows at most the first `shown` of them.
    fn from_versions(versions: Vec<Arc<Version>>, shown: usize) -> Self {
        match versions.as_slice() {
            [] => Self::Empty,
            [one] => Self::One(Arc::clone(one)),
            all => Self::Siblings(Arc::new(Siblings {
                shown: shown.min(all.len()),
                set: SiblingSet::new(versions),
            })),
        }
    }

    /// Returns the highest id among the versions.
    #[inline]
    pub fn newest(&self) -> Option<WriteId> {
        self.single_write().or_else(|| self.ids().last().copied())
    }

    /// Returns the vector that covers the shown versions and all of their ancestors.
    pub fn history(&self) -> VersionVector {
        match self {
            Self::VectorSiblings(shared) => return shared.vector.clone(),
            Self::Crdt(state) => return state.seen().clone(),
            _ => {}
        }
        let Some((first, others)) = self.versions().split_first() else {
            return VersionVector::EMPTY;
        };
        let mut history = first.history();
        for version in others {
            history.join(&version.context);
            history.add(version.dot, version.stamp);
        }
        history
    }

    /// Raises `vector` to [`Self::history`].
    #[inline]
    pub(crate) fn add_history_to(&self, vector: &mut VersionVector) {
        match self {
            Self::One(version) if !version.context.is_dated() && !vector.is_dated() => {
                vector.join(&version.context);
                vector.raise(version.dot.actor, version.dot.counter);
            }
            _ => vector.join(&self.history()),
        }
    }

    /// Returns true if `write` brings nothing new: it is held, a held version descends from it, or
    /// (under last-write-wins) a held version beats it.
    #[inline]
    pub fn reflects(&self, write: &Version, conflicts: ConflictResolution) -> bool {
        let Self::One(held) = self else {
            return self.reflects_among_several(write, conflicts);
        };
        if held.id == write.id || held.covers(write) {
            return true;
        }
        conflicts.uses_timestamps() && held.last_write_order(write).is_gt()
    }

    /// Returns true if the state shows a value that `deletion` had removed. A value that was
    /// written later does not count, even if it could not build on a tombstone that was gone.
    pub fn undoes(&self, deletion: &Arc<Version>, conflicts: ConflictResolution) -> bool {
        let deleted = Self::One(Arc::clone(deletion));
        self.versions().iter().any(|shown| {
            !shown.value.is_tombstone()
                && shown.id < deletion.id
                && deleted.reflects(shown, conflicts)
        })
    }

    #[inline(never)]
    fn reflects_among_several(&self, write: &Version, conflicts: ConflictResolution) -> bool {
        if let Self::Crdt(state) = self {
            // `write` may itself be the state of a counter. Then all of its updates must be here
            // too.
            return state.seen().covers(write.dot) && state.seen().includes(&write.context);
        }
        if self.contains(write) || self.covers(write) {
            return true;
        }
        let beats = |held: &Arc<Version>| held.last_write_order(write).is_gt();
        conflicts.uses_timestamps() && self.all_versions().iter().any(beats)
    }

    /// Returns true if [`Self::merge`] would store anything of `other`.
    pub fn would_store(&self, other: &Self, conflicts: ConflictResolution) -> bool {
        if self.is_same_write(other) {
            return false;
        }
        // A new sibling is always stored, so this case needs no trial merge on a copy.
        if let (Self::Siblings(_), ConflictResolution::Siblings, None) =
            (self, conflicts, other.as_crdt())
            && other
                .all_versions()
                .iter()
                .any(|version| !self.reflects(version, conflicts))
        {
            return true;
        }
        matches!(
            self.clone().merge(other, conflicts),
            MergeOutcome::Stored { .. }
        )
    }

    /// Merges `other` into this state under the policy `conflicts`.
    #[inline]
    pub fn merge(&mut self, other: &Self, conflicts: ConflictResolution) -> MergeOutcome {
        let (Self::One(version), Self::One(incoming)) = (&mut *self, other) else {
            return self.merge_several(other, conflicts);
        };
        let winner = version.id;
        let relation = incoming.relation(version);
        let wins = match conflicts {
            ConflictResolution::VectorSiblings => return self.merge_sets(other),
            ConflictResolution::LastWriteWins => incoming.last_write_order(version).is_gt(),
            _ => relation == CausalOrder::After,
        };
        match relation {
            CausalOrder::Same => MergeOutcome::Unchanged,
            _ if wins => {
                *version = Arc::clone(incoming);
                MergeOutcome::Stored {
                    over: Some((winner, relation)),
                }
            }
            CausalOrder::Before => MergeOutcome::Unchanged,
            _ if conflicts.keeps_siblings() => self.merge_siblings(other, conflicts),
            _ => MergeOutcome::Rejected { winner, relation },
        }
    }

    /// Merges two states of which at least one is not a single version.
    #[inline(never)]
    fn merge_several(&mut self, other: &Self, conflicts: ConflictResolution) -> MergeOutcome {
        match (&*self, other) {
            (_, Self::Empty) => MergeOutcome::Unchanged,
            (Self::Empty, _) => {
                *self = other.clone();
                MergeOutcome::Stored { over: None }
            }
            (Self::Crdt(state), Self::Crdt(incoming)) => {
                if state.includes(incoming) {
                    return MergeOutcome::Unchanged;
                }
                let replaces = incoming.includes(state);
                *self = Self::Crdt(if replaces {
                    Arc::clone(incoming)
                } else {
                    Arc::new(state.join(incoming))
                });
                MergeOutcome::Stored { over: None }
            }
            // A key never changes its kind.
            (Self::Crdt(_), _) | (_, Self::Crdt(_)) => MergeOutcome::Unchanged,
            _ if conflicts == ConflictResolution::VectorSiblings => self.merge_sets(other),
            _ if conflicts.keeps_siblings() => self.merge_siblings(other, conflicts),
            _ => {
                // Last-write-wins meets several versions only after a change of policy.
                let all = self.versions().iter().chain(other.versions());
                let winner = all.max_by(|a, b| a.last_write_order(b)).cloned();
                self.replace(winner.map_or(Self::Empty, Self::One), None)
            }
        }
    }

    /// Replaces this state. For `over`, see [`MergeOutcome::Stored`].
    fn replace(&mut self, state: Self, over: Option<(WriteId, CausalOrder)>) -> MergeOutcome {
        let before = std::mem::replace(self, state).digest();
        if self.digest() == before {
            MergeOutcome::Unchanged
        } else {
            MergeOutcome::Stored { over }
        }
    }

    /// Returns the context of a new write at `dot`, which covers the versions that the write
    /// descends from. `seen` is what the client says it has read.
    ///
    /// Under last-write-wins, the coordinator adds everything that it holds and its own earlier
    /// writes. With siblings, only what the client saw counts, so a blind write makes a sibling
    /// (Dynamo §4.4).
    pub(crate) fn context_for_write(
        &self,
        dot: Dot,
        seen: Option<&VersionVector>,
        conflicts: ConflictResolution,
    ) -> VersionVector {
        let mut context = match conflicts {
            ConflictResolution::LastWriteWins
            | ConflictResolution::LogOrder
            | ConflictResolution::Opaque => self.history(),
            // Hidden versions are not part of the winner's history, even if the client saw them
            // elsewhere.
            ConflictResolution::Winner => return self.history(),
            ConflictResolution::Siblings | ConflictResolution::VectorSiblings => {
                VersionVector::EMPTY
            }
        };
        if conflicts.uses_timestamps() || conflicts.is_opaque() {
            context.raise(dot.actor, dot.counter - 1);
        }
        if let Some(seen) = seen {
            context.join(seen);
        }
        context
    }

    /// Returns the state that a coordinator stores and sends when a client writes `version`. If one
    /// vector covers the whole set of siblings, the new version replaces the set only if its client
    /// had seen the whole set. Otherwise the version is added to the set.
    #[must_use]
    pub fn put(
        &self,
        version: Arc<Version>,
        conflicts: ConflictResolution,
        truncate_at: Option<u16>,
    ) -> Self {
        if conflicts != ConflictResolution::VectorSiblings || self.is_empty() {
            return Self::One(version);
        }
        let mut vector = self.history();
        if version.context.includes(&vector) {
            return Self::One(version);
        }
        vector.join(&version.history());
        if let Some(max_entries) = truncate_at {
            vector.truncate(usize::from(max_entries), version.dot.actor);
        }
        let versions = [self.versions(), &[version]].concat();
        Self::VectorSiblings(Arc::new(VectorSiblings {
            vector,
            set: SiblingSet::new(versions),
        }))
    }

    /// Merges vector siblings. If neither vector includes the other, all versions stay.
    #[inline(never)]
    fn merge_sets(&mut self, other: &Self) -> MergeOutcome {
        let mut vector = self.history();
        let incoming = other.history();
        match (vector.includes(&incoming), incoming.includes(&vector)) {
            (true, false) => return MergeOutcome::Unchanged,
            (false, true) => {
                let replaced = self
                    .versions()
                    .iter()
                    .find(|version| !other.contains(version));
                let over = replaced.map(|version| (version.id, CausalOrder::After));
                return self.replace(other.clone(), over);
            }
            (true, true) | (false, false) => {}
        }

        let mut versions: Vec<_> = self
            .versions()
            .iter()
            .chain(other.versions())
            .cloned()
            .collect();
        Version::sort_by_id(&mut versions);
        versions.dedup_by_key(|version| version.id);
        vector.join(&incoming);
        let merged = match versions.as_slice() {
            // A single version needs no shared vector in addition to its own context.
            [version] => Self::One(Arc::clone(version)),
            _ => Self::VectorSiblings(Arc::new(VectorSiblings {
                vector,
                set: SiblingSet::new(versions),
            })),
        };
        self.replace(merged, None)
    }

    #[inline(never)]
    fn merge_siblings(&mut self, other: &Self, conflicts: ConflictResolution) -> MergeOutcome {
        if self.digest() == other.digest() {
            return MergeOutcome::Unchanged;
        }
        let mut new = versions_missing_from(other.all_versions(), other.ids(), self.ids());
        if new.is_empty() {
            return MergeOutcome::Unchanged;
        }

        // Versions on the same side never descend from each other, so those that both sides have
        // can neither replace nor be replaced. `covers` is checked first because it is quick, and
        // every descendant covers its ancestor.
        let has_descendant = |version: &Version, others: &[Arc<Version>]| {
            others.iter().any(|other| other.descends_from(version))
        };
        let only_here;
        let own = if matches!(other, Self::One(_)) {
            self.all_versions()
        } else {
            only_here = versions_missing_from(self.all_versions(), self.ids(), other.ids());
            &only_here
        };

        // Only a version that is stored replaces others. A late revision may know an ancestor that
        // its held descendant has cut off. If it removed that one, two old copies could add and
        // remove it for ever.
        let offered = new.len();
        new.retain(|version| !(self.covers(version) && has_descendant(version, own)));
        let new = SiblingSet::new(new);
        let is_replaced =
            |held: &&Arc<Version>| new.covers(held) && has_descendant(held, new.versions());
        // A revision continues one branch, which is usually that of the winner.
        let most_replaced = if conflicts.keeps_revisions() {
            new.versions().len()
        } else {
            own.len()
        };
        let replaced = own.iter().filter(is_replaced).take(most_replaced);
        let replaced: Vec<WriteId> = replaced.map(|held| held.id).collect();

        let over = replaced.first().map(|write| (*write, CausalOrder::After));
        let is_overtaken = replaced.len() == own.len() && new.versions().len() == offered;
        let merged = if is_overtaken {
            other.clone()
        } else {
            self.with_changes(replaced, new.versions().to_vec(), conflicts)
        };
        self.replace(merged, over)
    }

    /// Returns these siblings without the `removed` versions, and with the `added` ones.
    fn with_changes(
        &self,
        mut removed: Vec<WriteId>,
        added: Vec<Arc<Version>>,
        conflicts: ConflictResolution,
    ) -> Self {
        let mut versions = self.all_versions().to_vec();
        let mut ids = self.ids().to_vec();
        if !removed.is_empty() {
            removed.sort_unstable();
            let is_kept = |id: &WriteId| *id < removed[0] || removed.binary_search(id).is_err();
            versions.retain(|version| is_kept(&version.id));
            ids.retain(is_kept);
        }

        let picks_winner = conflicts == ConflictResolution::Winner;
        for version in added {
            let comes_before = |held: &Arc<Version>| {
                if picks_winner {
                    revision_order(held, &version).is_gt()
                } else {
                    held.id < version.id
                }
            };
            let index = versions.partition_point(comes_before);
            ids.insert(ids.partition_point(|id| *id < version.id), version.id);
            versions.insert(index, version);
        }

        match versions.as_slice() {
            [] => Self::Empty,
            [one] => Self::One(Arc::clone(one)),
            all => Self::Siblings(Arc::new(Siblings {
                shown: if picks_winner { 1 } else { all.len() },
                set: SiblingSet::with_ids(versions, ids),
            })),
        }
    }
}

fn digest_vector(vector: &VersionVector) -> u64 {
    let mut hash = mix(u64::MAX);
    for (actor, counter) in vector.entries() {
        hash = mix(hash ^ (u64::from(actor.number()) << 32 | u64::from(counter)));
    }
    hash
}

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
//! Merging is commutative, associative and idempotent, except for vector siblings: their result depends on
//! the order of merges (their known flaw). Every version keeps its context under every policy.
//! So the simulation can always tell which version was dropped, and whether it was concurrent.

use std::{cmp::Reverse, sync::Arc};

use crate::base::WriteId;

use super::{
    CausalOrder, ConflictResolution, CrdtState, Dot, Version, VersionVector,
    conflicts::RevisionRank, siblings::SiblingSet,
};

/// The current versions of one key, at a replica or in a message.
#[derive(Debug, Default)]
pub enum KeyState {
    #[default]
    Empty,
    One(Arc<Version>),
    /// Two or more; none descends from another.
    Siblings(Arc<Siblings>),
    /// Two or more under one vector.
    VectorSiblings(Arc<VectorSiblings>),
    /// A counter or a set.
    Crdt(Arc<CrdtState>),
}

/// Concurrent versions: all in the order of their ids; or the shown winner first, then the hidden ones.
#[derive(Debug, Clone)]
pub struct Siblings {
    set: SiblingSet,
    shown: usize,
}

/// Siblings that share one vector.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VectorSiblings {
    pub vector: VersionVector,
    /// In the order of their ids.
    set: SiblingSet,
}

/// The effect of a merge on the receiving side.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MergeOutcome {
    /// The incoming state had nothing new.
    Unchanged,
    /// The incoming version lost; `relation` is its relation to the winner.
    Rejected {
        winner: WriteId,
        relation: CausalOrder,
    },
    /// The receiver now holds the incoming version. `over` is a version that it replaced, if any, with the
    /// incoming version's relation to that.
    Stored {
        over: Option<(WriteId, CausalOrder)>,
    },
}

impl Clone for KeyState {
    /// Most states are one version, and a derived clone jumps through a table for that.
    #[inline]
    fn clone(&self) -> Self {
        if let Self::One(version) = self {
            Self::One(Arc::clone(version))
        } else {
            self.clone_any()
        }
    }
}

impl PartialEq for KeyState {
    /// Versions are immutable, so their ids decide; for counters and sets, the updates seen.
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
            _ => self.ids().eq(other.ids()),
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

    /// A stable digest: equal exactly if the same versions are held.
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
            Self::Crdt(state) => crate::base::mix(digest_vector(state.seen()) ^ 1),
        }
    }

    /// The digest of a state that holds this write alone.
    pub fn digest_of_write(write: WriteId) -> u64 {
        u64::from(write.0) + 1
    }

    /// The write, if the state is exactly one version.
    #[inline]
    pub fn single_write(&self) -> Option<WriteId> {
        if let Self::One(version) = self {
            Some(version.id)
        } else {
            None
        }
    }

    /// True if both are the same single version, as in most gossip.
    #[inline]
    pub fn is_same_write(&self, other: &Self) -> bool {
        matches!((self, other), (Self::One(one), Self::One(other)) if one.id == other.id)
    }

    pub fn is_empty(&self) -> bool {
        matches!(self, Self::Empty)
    }

    /// Every version, shown or hidden.
    pub fn all_versions(&self) -> &[Arc<Version>] {
        if let Self::Siblings(siblings) = self {
            siblings.set.versions()
        } else {
            self.versions()
        }
    }

    fn ids(&self) -> impl Iterator<Item = WriteId> {
        self.all_versions().iter().map(|version| version.id)
    }

    /// The ids of [`Self::all_versions`], sorted.
    pub fn write_ids(&self) -> Vec<WriteId> {
        let mut ids: Vec<WriteId> = self.ids().collect();
        ids.sort_unstable();
        ids
    }

    /// The shown versions: none, one or several. A counter or a set is one version with its current value.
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

    pub fn as_crdt(&self) -> Option<&Arc<CrdtState>> {
        if let Self::Crdt(state) = self {
            Some(state)
        } else {
            None
        }
    }

    /// True if it contains `write` itself: as one of its versions, or as an update that it has applied.
    pub fn contains(&self, write: &Version) -> bool {
        if let Self::Crdt(state) = self {
            state.seen().covers(write.dot)
        } else {
            self.contains_id(write.id)
        }
    }

    /// True if `write` is one of its versions. A counter or a set has none.
    #[inline]
    pub fn contains_id(&self, write: WriteId) -> bool {
        match self {
            Self::Siblings(siblings) => siblings.set.contains(write),
            Self::VectorSiblings(shared) => shared.set.contains(write),
            Self::One(version) => version.id == write,
            Self::Empty | Self::Crdt(_) => false,
        }
    }

    /// True if [`Version::covers`] is true for any version, shown or hidden.
    pub fn covers(&self, write: &Version) -> bool {
        match self {
            Self::Siblings(siblings) => siblings.set.covers(write),
            Self::VectorSiblings(shared) => shared.set.covers(write),
            Self::Empty | Self::One(_) | Self::Crdt(_) => {
                self.versions().iter().any(|held| held.covers(write))
            }
        }
    }

    /// True if it contains `write` and shows it.
    pub fn shows(&self, write: &Version) -> bool {
        self.contains(write)
            && self
                .hidden_versions()
                .iter()
                .all(|version| version.id != write.id)
    }

    /// The versions that lost against the shown winner, and are kept beside it.
    pub fn hidden_versions(&self) -> &[Arc<Version>] {
        &self.all_versions()[self.versions().len()..]
    }

    /// Keeps only the versions for which `keeps` is true.
    #[must_use]
    pub fn filtered(&self, keeps: impl Fn(&Arc<Version>) -> bool) -> Self {
        Self::from_versions(
            self.all_versions()
                .iter()
                .filter(|v| keeps(v))
                .cloned()
                .collect(),
            self.versions().len(),
        )
    }

    /// Shows at most the first `shown` versions.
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

    #[inline]
    pub fn newest(&self) -> Option<WriteId> {
        self.single_write().or_else(|| self.ids().max())
    }

    /// All ancestors of the held versions, and these themselves.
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
    pub fn add_history_to(&self, vector: &mut VersionVector) {
        match self {
            Self::One(version) if !version.context.is_dated() && !vector.is_dated() => {
                vector.join(&version.context);
                vector.raise(version.dot.node, version.dot.counter);
            }
            _ => vector.join(&self.history()),
        }
    }

    /// True if `write` brings nothing new: it is held, a held version descends from it, or (under
    /// last-write-wins) a held version beats it.
    #[inline]
    pub fn reflects(&self, write: &Version, conflicts: ConflictResolution) -> bool {
        let Self::One(held) = self else {
            return self.reflects_among_several(write, conflicts);
        };
        held.id == write.id
            || held.covers(write)
            || conflicts.uses_timestamps() && held.last_write_order(write).is_gt()
    }

    #[inline(never)]
    fn reflects_among_several(&self, write: &Version, conflicts: ConflictResolution) -> bool {
        if let Self::Crdt(state) = self {
            // `write` may be the reading of another counter: then everything that it had seen counts.
            return state.seen().covers(write.dot) && state.seen().includes(&write.context);
        }
        let beats = |held: &Arc<Version>| held.last_write_order(write).is_gt();
        self.contains(write)
            || self.covers(write)
            || conflicts.uses_timestamps() && self.all_versions().iter().any(beats)
    }

    /// True if [`Self::merge`] would store anything of `other`.
    pub fn would_store(&self, other: &Self, conflicts: ConflictResolution) -> bool {
        if self.is_same_write(other) {
            return false;
        }
        // A new sibling is stored for certain, so that answer needs no copy of the others.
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

    /// At least one side is not a single version.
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

    /// Takes another state. `over`: see [`MergeOutcome::Stored`].
    fn replace(&mut self, state: Self, over: Option<(WriteId, CausalOrder)>) -> MergeOutcome {
        let before = std::mem::replace(self, state).digest();
        if self.digest() == before {
            MergeOutcome::Unchanged
        } else {
            MergeOutcome::Stored { over }
        }
    }

    /// The context of a new write at `dot`: the versions that it descends from. The client says which it has
    /// `seen`. Under last-write-wins clients say little, so the coordinator adds everything that it holds and
    /// its own earlier writes. Under siblings only the versions that the client saw count (Dynamo §4.4): a
    /// blind write makes a sibling.
    pub fn context_for_write(
        &self,
        dot: Dot,
        seen: Option<&VersionVector>,
        conflicts: ConflictResolution,
    ) -> VersionVector {
        let mut context = match conflicts {
            ConflictResolution::LastWriteWins | ConflictResolution::LogOrder => self.history(),
            // Hidden versions are no part of the winner's history, even if the client saw them elsewhere.
            ConflictResolution::Winner => return self.history(),
            ConflictResolution::Siblings | ConflictResolution::VectorSiblings => {
                VersionVector::EMPTY
            }
        };
        if conflicts.uses_timestamps() {
            context.raise(dot.node, dot.counter - 1);
        }
        if let Some(seen) = seen {
            context.join(seen);
        }
        context
    }

    /// The state that a coordinator stores and sends when a client writes `version`. Where one vector covers
    /// the whole set, the version replaces the set only if its client had seen all of it; else it joins the
    /// set.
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
            vector.truncate(usize::from(max_entries), version.dot.node);
        }
        let versions = [self.versions(), &[version]].concat();
        Self::VectorSiblings(Arc::new(VectorSiblings {
            vector,
            set: SiblingSet::new(versions),
        }))
    }

    /// Compares the vectors of the two sets. If neither includes the other, all versions stay.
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
        versions.sort_by_key(|version| version.id);
        versions.dedup_by_key(|version| version.id);
        vector.join(&incoming);
        let merged = match versions.as_slice() {
            // A single version needs no vector beside its own.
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
        let new = other
            .all_versions()
            .iter()
            .filter(|version| !self.contains(version));
        let new = SiblingSet::new(new.cloned().collect());
        if new.versions().is_empty() {
            return MergeOutcome::Unchanged;
        }
        // Versions of one side never descend from each other. A descendant covers its ancestor, which is quicker to rule out.
        let has_descendant = |version: &Version, others: &[Arc<Version>]| {
            others.iter().any(|it| it.descends_from(version))
        };
        let (replaced, kept): (Vec<_>, Vec<_>) = self
            .all_versions()
            .iter()
            .partition(|held| new.covers(held) && has_descendant(held, new.versions()));
        let is_replaced = |version: &Version| {
            self.covers(version) && has_descendant(version, self.all_versions())
        };
        let added = new
            .versions()
            .iter()
            .filter(|version| !is_replaced(version));
        let mut all: Vec<Arc<Version>> = kept.into_iter().chain(added).cloned().collect();
        all.sort_by_key(|version| version.id);
        let mut shown = all.len();
        if conflicts == ConflictResolution::Winner {
            all.sort_by_cached_key(|version| Reverse(RevisionRank::of(version)));
            shown = 1;
        }
        let over = replaced
            .first()
            .map(|version| (version.id, CausalOrder::After));
        self.replace(Self::from_versions(all, shown), over)
    }
}

fn digest_vector(vector: &VersionVector) -> u64 {
    let add = |hash, (node, counter): (crate::base::NodeId, u32)| {
        crate::base::mix(hash ^ (u64::from(node.0) << 32 | u64::from(counter)))
    };
    vector.entries().fold(crate::base::mix(u64::MAX), add)
}

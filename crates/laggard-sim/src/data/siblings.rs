//! The concurrent versions of one key. Blind writes and unresolved conflicts can make thousands of
//! them, and the checkers ask about each one after each change. So neither a question about one
//! write nor the merge of two similar sets may examine all versions.

use std::sync::Arc;

use super::{vector::VersionVector, version::Version};
use crate::base::{WriteId, mix};

/// The number of ids that are compared at once, in the search for the first difference.
const ID_BLOCK: usize = 32;

/// An immutable list of versions, with a summary that answers questions quickly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SiblingSet {
    /// Revisions are in the order of their rank, the winner first.
    versions: Vec<Arc<Version>>,
    /// The ids of the versions, in ascending order.
    ids: Vec<WriteId>,
    /// The join of all contexts. Revisions have none, because their paths must be compared anyway,
    /// and their contexts grow with every conflict.
    ancestors: Option<VersionVector>,
    /// The number of revisions before the first delete. Deletes rank last.
    edits: usize,
    has_dependencies: bool,
    digest: u64,
}

impl SiblingSet {
    pub(super) fn new(versions: Vec<Arc<Version>>) -> Self {
        let mut ids: Vec<WriteId> = versions.iter().map(|version| version.id).collect();
        ids.sort_unstable();
        Self::with_ids(versions, ids)
    }

    /// Works like [`Self::new`], but takes the ids of the versions in ascending order.
    pub(super) fn with_ids(versions: Vec<Arc<Version>>, ids: Vec<WriteId>) -> Self {
        let add = |hash, version: &Arc<Version>| mix(hash ^ (u64::from(version.id.0) + 1));
        let has_revisions = versions
            .iter()
            .any(|version| version.revisions.head().is_some());
        let contexts = versions
            .iter()
            .flat_map(|version| version.context.entries());
        Self {
            ids,
            ancestors: (!has_revisions).then(|| VersionVector::from_entries(contexts)),
            edits: versions.partition_point(|version| !version.value.is_tombstone()),
            has_dependencies: versions
                .iter()
                .any(|version| version.dependencies.is_some()),
            digest: versions.iter().fold(u64::MAX, add),
            versions,
        }
    }

    pub(super) fn versions(&self) -> &[Arc<Version>] {
        &self.versions
    }

    pub(super) fn ids(&self) -> &[WriteId] {
        &self.ids
    }

    pub(super) fn digest(&self) -> u64 {
        self.digest
    }

    pub(super) fn has_dependencies(&self) -> bool {
        self.has_dependencies
    }

    pub(super) fn contains(&self, write: WriteId) -> bool {
        self.ids.binary_search(&write).is_ok()
    }

    /// Returns true if [`Version::covers`] is true for any of the versions.
    pub(super) fn covers(&self, write: &Version) -> bool {
        if let Some(ancestors) = &self.ancestors {
            return !self.versions.is_empty() && ancestors.covers(write.dot);
        }
        if let [only] = self.versions.as_slice() {
            return only.covers(write);
        }
        let (edits, deletes) = self.versions.split_at(self.edits);
        revision_covers(edits, write) || revision_covers(deletes, write)
    }
}

/// Returns true if one of `revisions` covers `write`. They are sorted by generation, the highest
/// first, and only a revision of at least the generation of `write` can cover it. That is usually
/// the first one, or the end of a short branch that has lost a conflict.
fn revision_covers(revisions: &[Arc<Version>], write: &Version) -> bool {
    let generation = write.revisions.generation();
    let may_cover = |version: &Arc<Version>| version.revisions.generation() >= generation;
    let Some((first, others)) = revisions
        .split_first()
        .filter(|(first, _)| may_cover(first))
    else {
        return false;
    };
    first.covers(write) || {
        let others = &others[..others.partition_point(may_cover)];
        others.iter().rev().any(|version| version.covers(write))
    }
}

/// Returns those of `versions` whose ids are not among `other_ids`, in their order. `ids` are the
/// ids of `versions`, and both lists of ids are in ascending order.
///
/// Two replicas usually differ only in their newest versions. These have the highest ids, and they
/// come first among revisions.
pub(super) fn versions_missing_from(
    versions: &[Arc<Version>],
    ids: &[WriteId],
    other_ids: &[WriteId],
) -> Vec<Arc<Version>> {
    let blocks = ids
        .as_chunks::<ID_BLOCK>()
        .0
        .iter()
        .zip(other_ids.chunks(ID_BLOCK));
    let shared = ID_BLOCK * blocks.take_while(|(own, other)| own == other).count();
    let is_missing = |id: &WriteId| other_ids[shared..].binary_search(id).is_err();
    let missing: Vec<WriteId> = ids[shared..].iter().copied().filter(is_missing).collect();
    versions
        .iter()
        .filter(|version| missing.binary_search(&version.id).is_ok())
        .take(missing.len())
        .cloned()
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        base::{ActorId, KeyId},
        data::{
            ConflictResolution, Dot, KeyState, RevisionPath, Timestamp, Value, VersionName,
            conflicts::revision_order,
        },
    };

    /// Returns an edit or a delete of `parent`, by an actor of its own.
    fn revision(number: u16, parent: Option<&Arc<Version>>, value: Value) -> Arc<Version> {
        let name = VersionName {
            key: KeyId(0),
            number: number.into(),
        };
        let dot = Dot {
            actor: ActorId::from_number(number),
            counter: 1,
        };
        let path = parent.map_or(&RevisionPath::NONE, |parent| &parent.revisions);
        Arc::new(Version {
            context: parent.map_or(VersionVector::EMPTY, |parent| parent.history()),
            revisions: path.child(&value, Some(6)),
            ..Version::new(WriteId(number.into()), name, value, Timestamp::at(0), dot)
        })
    }

    /// Merges by the definition, which compares every version with every other one.
    fn leaves(one: &KeyState, other: &KeyState) -> Vec<Arc<Version>> {
        let held = one.all_versions();
        let is_news = |version: &&Arc<Version>| !held.iter().any(|own| own.descends_from(version));
        let news = other.all_versions().iter().filter(is_news);
        let mut all: Vec<_> = held.iter().chain(news).cloned().collect();
        all.sort_by(|one, other| revision_order(other, one));
        all.dedup_by_key(|version| version.id);
        let is_leaf =
            |version: &&Arc<Version>| !all.iter().any(|other| other.descends_from(version));
        all.iter().filter(is_leaf).cloned().collect()
    }

    #[test]
    fn revisions_merge_and_cover_as_if_all_of_them_were_compared() {
        let mut replicas: [KeyState; 3] = Default::default();
        let mut writes = Vec::new();
        for number in 0..900 {
            let random = |salt: u64, limit: usize| {
                usize::try_from(mix(u64::from(number) * 8 + salt) % limit as u64).unwrap()
            };
            let target = random(1, 3);
            let incoming = if random(2, 3) == 0 {
                replicas[random(3, 3)].clone()
            } else {
                // Most edits continue a recent write. Few values make some revisions twice.
                let parent = writes.iter().nth_back(random(4, 5));
                let value = [Value::Tombstone, Value::text("a"), Value::text("b")];
                writes.push(revision(number, parent, value[random(5, 3)].clone()));
                KeyState::One(Arc::clone(&writes[writes.len() - 1]))
            };

            let expected = leaves(&replicas[target], &incoming);
            let held = &mut replicas[target];
            held.merge(&incoming, ConflictResolution::Winner);
            let id = |version: &Arc<Version>| version.id;
            let ids: Vec<WriteId> = held.all_versions().iter().map(id).collect();
            assert_eq!(ids, expected.iter().map(id).collect::<Vec<_>>(), "{number}");
            assert!(held.ids().is_sorted() && held.ids().len() == ids.len());
            for write in writes.iter().skip(random(6, 20)).step_by(20) {
                let is_covered = expected.iter().any(|leaf| leaf.covers(write));
                assert_eq!(held.covers(write), is_covered, "{number}");
            }
        }
        assert!(replicas[0].ids().len() > 3 * ID_BLOCK);
    }

    #[test]
    fn copies_that_never_change_stop_changing_a_replica() {
        let mut history = vec![revision(0, None, Value::text("a"))];
        for number in 1..14 {
            history.push(revision(number, history.last(), Value::text("a")));
        }
        let copies: Vec<KeyState> = history.into_iter().map(KeyState::One).collect();
        for (first, second) in (0..14).flat_map(|first| (0..14).map(move |other| (first, other))) {
            let mut held = copies[13].clone();
            let old = [&copies[first], &copies[second]];
            for copy in old.repeat(2) {
                held.merge(copy, ConflictResolution::Winner);
            }
            let changes = |copy| held.would_store(copy, ConflictResolution::Winner);
            assert!(!old.into_iter().any(changes), "{first}, {second}");
        }
    }
}

//! The concurrent versions of one key. Blind writes can make thousands of them, and the checkers
//! ask about each one after each change. So a question about one write must not scan all versions.

use std::sync::Arc;

use super::{vector::VersionVector, version::Version};
use crate::base::{WriteId, mix};

/// An immutable list of versions, with a summary that answers questions quickly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SiblingSet {
    versions: Vec<Arc<Version>>,
    /// The ids of the versions, in ascending order.
    ids: Vec<WriteId>,
    /// The join of all contexts. Revisions have none, because their paths must be compared anyway,
    /// and their contexts grow with every conflict.
    ancestors: Option<VersionVector>,
    digest: u64,
}

impl SiblingSet {
    pub(super) fn new(versions: Vec<Arc<Version>>) -> Self {
        let add = |hash, version: &Arc<Version>| mix(hash ^ (u64::from(version.id.0) + 1));
        let mut ids: Vec<WriteId> = versions.iter().map(|version| version.id).collect();
        ids.sort_unstable();
        let has_revisions = versions
            .iter()
            .any(|version| version.revisions.head().is_some());
        let contexts = versions
            .iter()
            .flat_map(|version| version.context.entries());
        Self {
            ids,
            ancestors: (!has_revisions).then(|| VersionVector::from_entries(contexts)),
            digest: versions.iter().fold(u64::MAX, add),
            versions,
        }
    }

    pub(super) fn versions(&self) -> &[Arc<Version>] {
        &self.versions
    }

    pub(super) fn digest(&self) -> u64 {
        self.digest
    }

    pub(super) fn contains(&self, write: WriteId) -> bool {
        self.ids.binary_search(&write).is_ok()
    }

    /// Returns true if [`Version::covers`] is true for any of the versions.
    pub(super) fn covers(&self, write: &Version) -> bool {
        match &self.ancestors {
            Some(ancestors) => !self.versions.is_empty() && ancestors.covers(write.dot),
            None => self.versions.iter().any(|version| version.covers(write)),
        }
    }
}

//! The concurrent versions of one key. Blind writes can make thousands of them, and the checkers
//! ask about each one after each change. So a question about one write must not scan all versions.

use std::sync::Arc;

use super::{revision::RevisionPath, vector::VersionVector, version::Version};
use crate::base::{WriteId, mix};

/// An immutable list of versions, with a summary that answers questions quickly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SiblingSet {
    versions: Vec<Arc<Version>>,
    is_sorted_by_id: bool,
    /// The join of all contexts.
    ancestors: VersionVector,
    digest: u64,
}

impl SiblingSet {
    pub(super) fn new(versions: Vec<Arc<Version>>) -> Self {
        let add = |hash, version: &Arc<Version>| mix(hash ^ (u64::from(version.id.0) + 1));
        let contexts = versions
            .iter()
            .flat_map(|version| version.context.entries());
        Self {
            is_sorted_by_id: versions.is_sorted_by_key(|version| version.id),
            ancestors: VersionVector::from_entries(contexts),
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
        if self.is_sorted_by_id {
            self.versions
                .binary_search_by_key(&write, |version| version.id)
                .is_ok()
        } else {
            self.versions.iter().any(|version| version.id == write)
        }
    }

    /// Returns true if [`Version::covers`] is true for any of the versions.
    pub(super) fn covers(&self, write: &Version) -> bool {
        if write.revisions == RevisionPath::NONE {
            !self.versions.is_empty() && self.ancestors.covers(write.dot)
        } else {
            self.versions.iter().any(|version| version.covers(write))
        }
    }
}

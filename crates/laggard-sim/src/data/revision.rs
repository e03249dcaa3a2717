//! Revisions, as `CouchDB` and `PouchDB` name them: by a digest of the parent revision and the
//! value. Two replicas that make the same edit to the same revision therefore make one revision,
//! not a conflict.

use std::sync::Arc;

use super::value::Value;
use crate::base::mix;

/// The revision of a version, then its ancestors. Empty under policies without revisions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RevisionPath(Option<Arc<Vec<u64>>>);

/// The longest path (`CouchDB` manual: `_revs_limit`).
const MAX_REVISIONS: usize = 1_000;

impl RevisionPath {
    /// The empty path.
    pub const NONE: Self = Self(None);

    fn revisions(&self) -> &[u64] {
        self.0.as_deref().map_or(&[], Vec::as_slice)
    }

    /// Returns the number of revisions on the path, which `CouchDB` writes before the digest of a
    /// revision.
    pub fn generation(&self) -> usize {
        self.revisions().len()
    }

    /// Returns the path of `value`, written on top of this path. On top of [`Self::NONE`] it is a
    /// first revision.
    #[must_use]
    pub fn child(&self, value: &Value) -> Self {
        let parent = self.revisions().first().copied().unwrap_or(0);
        // The number 1, the text "1" and a delete must differ.
        let kind: u64 = match value {
            Value::Tombstone => 1,
            Value::Text(_) => 2,
            Value::Number(_) | Value::Set(_) | Value::Update(_) => 0,
        };
        let add = |hash, byte| mix(hash ^ u64::from(byte));
        let revision = value
            .to_string()
            .bytes()
            .fold(mix(parent ^ (kind + 1)), add);
        let ancestors = self.revisions().iter().copied().take(MAX_REVISIONS - 1);
        Self(Some(Arc::new(
            std::iter::once(revision).chain(ancestors).collect(),
        )))
    }

    /// Returns the number of edits from the revision of `other` to this one, or `None` if `other`
    /// is not on this path.
    #[inline]
    pub(super) fn distance_from(&self, other: &Self) -> Option<usize> {
        let wanted = other.revisions().first()?;
        self.revisions()
            .iter()
            .position(|revision| revision == wanted)
    }
}

//! The policies that resolve concurrent versions.

use serde::{Deserialize, Serialize};

use super::version::{CausalOrder, Version};

/// How concurrently written values are resolved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ConflictResolution {
    /// The value with the latest timestamp is kept, and the others are silently lost.
    #[default]
    LastWriteWins,
    /// All concurrent values are kept until a later write replaces them.
    // Each has its own dot and context (dotted version vectors: Preguiça, Baquero et al. 2012; Riak since 2.0).
    Siblings,
    /// One version is shown, and every replica picks the same one without using a clock. An edit
    /// beats a delete, then the version with more edits wins, then the higher revision id. The
    /// other versions are kept but hidden until they are deleted.
    // CouchDB and PouchDB do this; their documents are trees of revisions.
    Winner,
    /// All concurrent values are kept under one vector for the whole set, as in Riak before 2.0. A
    /// write that has not seen the whole set replaces none of its values, so siblings can multiply
    /// without limit ("sibling explosion"). A preset chooses this with its key `versions`.
    #[serde(skip)]
    VectorSiblings,
    /// There are no concurrent versions, because a primary puts all writes of a key in one order
    /// and its replicas follow that order.
    #[serde(skip)]
    LogOrder,
    /// A user's program keeps one value by a rule that is unknown. Only real time then orders two
    /// writes.
    #[serde(skip)]
    Opaque,
}

impl ConflictResolution {
    /// Returns true if concurrent versions stay side by side.
    pub fn keeps_siblings(self) -> bool {
        matches!(self, Self::Siblings | Self::Winner | Self::VectorSiblings)
    }

    /// Returns true if the versions of a key form a tree of revisions.
    pub fn keeps_revisions(self) -> bool {
        self == Self::Winner
    }

    /// Returns true if the latest stamp wins.
    pub fn uses_timestamps(self) -> bool {
        self == Self::LastWriteWins
    }

    /// Returns true if a log orders all versions, so that none are concurrent.
    pub fn uses_log_order(self) -> bool {
        self == Self::LogOrder
    }

    /// Returns true if it is unknown which of two concurrent versions the replicas keep.
    pub fn is_opaque(self) -> bool {
        self == Self::Opaque
    }

    /// Returns true if a replica with both versions shows `one`, although `one` was not written on
    /// top of `other`.
    #[inline]
    pub fn prefers(self, one: &Version, other: &Version) -> bool {
        match self {
            Self::LastWriteWins => one.last_write_order(other).is_gt(),
            Self::Winner => revision_beats(one, other),
            Self::Siblings | Self::VectorSiblings | Self::LogOrder | Self::Opaque => false,
        }
    }

    /// Returns true if a replica that reflects `one` also reflects `other`. It is not enough that
    /// `one` descends from `other`, because under last-write-wins a version loses to its own
    /// ancestor if a clock is behind. Nor is it enough that `one` would win, because it may never
    /// have been merged with `other`.
    #[inline]
    pub fn covers(self, one: &Version, other: &Version) -> bool {
        one.reflects(other) && !self.prefers(other, one)
    }
}

/// The order by which replicas pick a winner: an edit beats a delete, and then the longer history
/// wins. No two writes are equal.
pub(super) fn revision_order(one: &Version, other: &Version) -> std::cmp::Ordering {
    let rank = |version: &Version| {
        (
            !version.value.is_tombstone(),
            version.revisions.generation(),
        )
    };
    rank(one)
        .cmp(&rank(other))
        .then_with(|| {
            one.revisions
                .value_hash()
                .cmp(&other.revisions.value_hash())
        })
        .then(one.id.cmp(&other.id))
}

#[inline(never)]
fn revision_beats(one: &Version, other: &Version) -> bool {
    one.relation(other) == CausalOrder::Concurrent && revision_order(one, other).is_gt()
}

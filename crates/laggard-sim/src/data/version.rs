//! One written version of a key: its value, timestamp, dot (its name among all writes) and context (the
//! writes that it was made on top of).

use std::{cmp::Ordering, fmt, sync::Arc};

use crate::base::{KeyId, WriteId};

use super::{
    revision::RevisionPath,
    value::Value,
    vector::{Dot, Timestamp, VersionVector},
};

/// An immutable written version. `context` holds the dots it descends from, itself excluded: what its
/// coordinator held, what the coordinator wrote before, and what its client had seen.
#[derive(Debug, PartialEq, Eq)]
pub struct Version {
    pub id: WriteId,
    pub key: KeyId,
    /// Its place among the writes of its key, from 1, in the order in which replicas accepted
    /// them. The simulation counts this for people; no protocol reads it.
    pub number: u32,
    pub value: Value,
    pub stamp: Timestamp,
    pub dot: Dot,
    pub context: VersionVector,
    pub revisions: RevisionPath,
    /// The versions that a replica must reflect before it may show this one.
    pub dependencies: CausalDependencies,
}

/// What people call a version: `cart:v2` is the second version of the key `cart`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VersionName {
    pub key: KeyId,
    /// See [`Version::number`].
    pub number: u32,
}

/// The number of versions that each key has had so far.
#[derive(Debug, Clone, Default)]
pub struct VersionCounts(Vec<u32>);

impl VersionCounts {
    /// Returns the number of the latest version of `key`, or 0 if it has none.
    pub fn of(&self, key: KeyId) -> u32 {
        self.0.get(key.index()).copied().unwrap_or(0)
    }

    /// Counts a new version of `key` and returns its name.
    #[inline]
    pub(crate) fn count_next(&mut self, key: KeyId) -> VersionName {
        if self.0.len() <= key.index() {
            self.0.resize(key.index() + 1, 0);
        }
        self.0[key.index()] += 1;
        let number = self.0[key.index()];
        VersionName { key, number }
    }
}

/// Versions of any keys, in the order in which the client's session met them, without dependencies of their
/// own. `None` if the client asked for no order.
pub type CausalDependencies = Option<Arc<Vec<Arc<Version>>>>;

/// The relation of one version to another, by their contexts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CausalOrder {
    Same,
    /// Descends from the other.
    After,
    /// Is an ancestor of the other.
    Before,
    /// Neither was written on top of the other.
    Concurrent,
}

impl CausalOrder {
    /// The relation of the other version to this one.
    #[must_use]
    pub fn reversed(self) -> Self {
        match self {
            Self::After => Self::Before,
            Self::Before => Self::After,
            Self::Same | Self::Concurrent => self,
        }
    }
}

impl Version {
    /// A version that was written on top of nothing.
    #[inline]
    pub fn new(id: WriteId, name: VersionName, value: Value, stamp: Timestamp, dot: Dot) -> Self {
        Self {
            id,
            key: name.key,
            number: name.number,
            value,
            stamp,
            dot,
            context: VersionVector::EMPTY,
            revisions: RevisionPath::NONE,
            dependencies: None,
        }
    }

    #[inline]
    pub fn name(&self) -> VersionName {
        VersionName {
            key: self.key,
            number: self.number,
        }
    }

    #[inline]
    pub fn relation(&self, other: &Self) -> CausalOrder {
        if self.id == other.id {
            CausalOrder::Same
        } else if self.descends_from(other) {
            CausalOrder::After
        } else if other.descends_from(self) {
            CausalOrder::Before
        } else {
            CausalOrder::Concurrent
        }
    }

    /// True if this version was written on top of `other`, as far as the contexts can tell. If they are
    /// truncated, whole clocks are compared (Dynamo), and a descendant can look concurrent (`docs/rules.md#dynamo`).
    /// Of two writes that made the same revision, the later one stands for both.
    #[inline]
    pub fn descends_from(&self, other: &Self) -> bool {
        let by_revision = |edits| edits > 0 || self.id > other.id;
        self.context.covers(other.dot)
            && (!self.context.is_dated() || self.includes_history_of(other))
            || self
                .revisions
                .distance_from(&other.revisions)
                .is_some_and(by_revision)
    }

    #[cold]
    fn includes_history_of(&self, other: &Self) -> bool {
        self.history().includes(&other.history())
    }

    /// True if the context has the dot of `other`, or the path of revisions has its revision.
    #[inline]
    pub fn covers(&self, other: &Self) -> bool {
        self.context.covers(other.dot) || self.revisions.distance_from(&other.revisions).is_some()
    }

    /// True for the reading of a counter or a set: its context contains its own dot.
    pub fn is_reading(&self) -> bool {
        self.dot.counter > 0 && self.context.covers(self.dot)
    }

    /// True if a replica with this version learns nothing from `other`: they are the same, or this one
    /// descends from it. If `other` is a reading, everything that it had seen counts.
    pub fn reflects(&self, other: &Self) -> bool {
        if other.is_reading() {
            return self.context.includes(&other.context);
        }
        self.id == other.id || self.covers(other)
    }

    /// The order of last-write-wins: stamp, then tombstone, then value bytes (Cassandra's rule). Only between
    /// indistinguishable cells the dot decides, so that every replica picks the same one. No other system
    /// modelled here documents an order for equal stamps: Cosmos DB says that "the system determines the
    /// winner" (and lets a delete win with any stamp, which is not modelled), DynamoDB's global tables say
    /// nothing.
    #[inline]
    pub fn last_write_order(&self, other: &Self) -> Ordering {
        self.stamp
            .cmp(&other.stamp)
            .then_with(|| self.order_at_equal_stamps(other))
    }

    #[cold]
    fn order_at_equal_stamps(&self, other: &Self) -> Ordering {
        self.value
            .tie_break(&other.value)
            .then_with(|| self.dot.cmp(&other.dot))
    }

    /// The version as others depend on it: without its own dependencies, so that no chain of versions stays
    /// in memory.
    #[inline]
    pub fn without_dependencies(self: &Arc<Self>) -> Arc<Self> {
        if self.dependencies.is_none() {
            Arc::clone(self)
        } else {
            self.copy_without_dependencies()
        }
    }

    fn copy_without_dependencies(&self) -> Arc<Self> {
        Arc::new(Self {
            context: self.context.clone(),
            revisions: self.revisions.clone(),
            ..Self::new(
                self.id,
                self.name(),
                self.value.clone(),
                self.stamp,
                self.dot,
            )
        })
    }

    /// The context with the version's own dot added.
    pub fn history(&self) -> VersionVector {
        let mut history = self.context.clone();
        history.add(self.dot, self.stamp);
        history
    }
}

impl fmt::Display for CausalOrder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Same => "same",
            Self::After => "after",
            Self::Before => "before",
            Self::Concurrent => "concurrent",
        })
    }
}

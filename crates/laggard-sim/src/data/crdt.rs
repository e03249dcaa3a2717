//! Counters and sets that merge without conflicts: state-based CRDTs (Shapiro, Preguiça, Baquero,
//! Zawirski 2011).
//!
//! ```text
//! counter   increments and decrements by actor; merge: the larger of each; value: their sums, subtracted
//! set       elements, each with the dot of its add; merge keeps an element that both sides have, and one
//!           that only one side has if the other has not seen its dot: else the other has removed it
//! ```
//!
//! So an add wins over a concurrent remove, a remove deletes only elements that its replica had
//! seen, and no tombstones remain (Bieniusa et al. 2012, "An optimized conflict-free replicated
//! set"; Riak's `orswot`). Replicas send whole states, so a state never misses an update in the
//! middle, and the vector of its updates identifies it.

use std::sync::Arc;

use super::{CrdtUpdate, Dot, Timestamp, Value, Version, VersionName, VersionVector};
use crate::base::{ActorId, KeyId, SharedSet, WriteId};

/// The kind of value that a key holds; it never changes during a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ValueKind {
    /// Text or a number. The cluster's policy resolves conflicts.
    #[default]
    Value,
    /// Text or a number with its own policy for conflicts: a last-write-wins register or a
    /// multi-value register.
    Register(super::ConflictResolution),
    /// A counter that only grows (G-counter).
    GrowCounter,
    /// A counter that goes both ways (PN-counter).
    Counter,
    /// An observed-remove set (OR-set).
    Set,
}

/// One counter or set, as one replica or message has it.
#[derive(Debug, Clone)]
pub struct CrdtState {
    contents: CrdtContents,
    origin: CrdtOrigin,
    /// For each actor, the id of that actor's newest update that this state has seen.
    newest: Vec<WriteId>,
    /// The current value, under the id of the newest update seen. The context covers every update
    /// seen, that one included.
    version: Arc<Version>,
}

/// Whether a state has seen the key's initial value, which is in no vector.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CrdtOrigin {
    InitialValue,
    /// The state was built on an empty disk, without the initial value.
    DiskLoss,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum CrdtContents {
    Counter(PnCounter),
    Set(OrSet),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct PnCounter {
    start: i64,
    increments: GCounter,
    decrements: GCounter,
}

/// A sum for each actor, dense by actor index.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct GCounter(Vec<u64>);

#[derive(Debug, Clone, PartialEq, Eq)]
struct OrSet {
    /// Each element with the dot of its add. After concurrent adds, an element appears once for
    /// each.
    adds: SharedSet<(Value, Dot)>,
    /// The elements of `adds`. The state's value shares them.
    elements: SharedSet<Value>,
}

impl ValueKind {
    /// Returns true for values that merge without conflicts.
    pub fn is_crdt(self) -> bool {
        !matches!(self, Self::Value | Self::Register(_))
    }

    /// Returns true if this update applies to this kind of value.
    pub fn supports(self, update: &CrdtUpdate) -> bool {
        matches!(
            (self, update),
            (
                Self::Counter,
                CrdtUpdate::Increment(_) | CrdtUpdate::Decrement(_)
            ) | (Self::GrowCounter, CrdtUpdate::Increment(_))
                | (Self::Set, CrdtUpdate::Add(_) | CrdtUpdate::Remove(_))
        )
    }

    /// Returns the name of the kind for sentences.
    pub fn name(self) -> &'static str {
        match self {
            Self::Value | Self::Register(_) => "register",
            Self::GrowCounter => "grow-only counter",
            Self::Counter => "counter",
            Self::Set => "set",
        }
    }
}

impl CrdtState {
    /// Returns the initial state of a key. `version` names it, and its value is the initial number
    /// or set.
    pub fn initial(kind: ValueKind, version: &Version) -> Self {
        let contents = match (kind, &version.value) {
            (ValueKind::Set, value) => {
                let adds = value
                    .elements()
                    .map(|element| (element.clone(), version.dot));
                CrdtContents::Set(OrSet::of(adds.collect()))
            }
            (_, Value::Number(start)) => CrdtContents::Counter(PnCounter {
                start: *start,
                ..PnCounter::default()
            }),
            (_, Value::Text(_) | Value::Set(_) | Value::Update(_) | Value::Tombstone) => {
                CrdtContents::Counter(PnCounter::default())
            }
        };
        Self::from_parts(
            contents,
            CrdtOrigin::InitialValue,
            Vec::new(),
            version.history(),
            version,
        )
    }

    /// Returns the state of a replica that lost its disk: it has seen nothing, not even the initial
    /// value.
    pub(crate) fn after_disk_loss(kind: ValueKind, key: KeyId) -> Self {
        let name = VersionName { key, number: 0 };
        let version = Version::new(
            WriteId(0),
            name,
            Value::Tombstone,
            Timestamp::at(i64::MIN),
            Dot::INITIAL,
        );
        Self {
            origin: CrdtOrigin::DiskLoss,
            ..Self::initial(kind, &version)
        }
    }

    fn from_parts(
        contents: CrdtContents,
        origin: CrdtOrigin,
        newest: Vec<WriteId>,
        seen: VersionVector,
        name: &Version,
    ) -> Self {
        let Version { id, stamp, dot, .. } = *name;
        let version = Arc::new(Version {
            context: seen,
            ..Version::new(id, name.name(), contents.value(), stamp, dot)
        });
        Self {
            contents,
            origin,
            newest,
            version,
        }
    }

    /// Returns the state after `update`. `version` names that update by a new dot of its actor.
    #[must_use]
    pub fn with_update(&self, update: &CrdtUpdate, version: &Version) -> Self {
        let mut contents = self.contents.clone();
        contents.update(update, version.dot);
        let mut seen = self.seen().clone();
        seen.add(version.dot, version.stamp);
        let mut newest = self.newest.clone();
        let index = version.dot.actor.vector_index();
        newest.resize(newest.len().max(index + 1), WriteId(0));
        newest[index] = version.id;
        Self::from_parts(contents, self.origin, newest, seen, version)
    }

    /// Returns the least state that has seen the updates of both.
    #[must_use]
    pub fn join(&self, other: &Self) -> Self {
        let contents = match (&self.contents, &other.contents) {
            (CrdtContents::Counter(a), CrdtContents::Counter(b)) => {
                CrdtContents::Counter(a.join(b))
            }
            (CrdtContents::Set(a), CrdtContents::Set(b)) => {
                CrdtContents::Set(a.join(self, b, other))
            }
            // A key never changes its kind.
            (contents, _) => contents.clone(),
        };

        let mut seen = self.seen().clone();
        seen.join(other.seen());
        let origin = if self.origin == CrdtOrigin::InitialValue {
            CrdtOrigin::InitialValue
        } else {
            other.origin
        };

        let name = if other.version.id > self.version.id {
            &other.version
        } else {
            &self.version
        };
        let newest_of =
            |state: &Self, index: usize| state.newest.get(index).copied().unwrap_or(WriteId(0));
        let indices = 0..self.newest.len().max(other.newest.len());
        let newest = indices
            .map(|index| newest_of(self, index).max(newest_of(other, index)))
            .collect();
        Self::from_parts(contents, origin, newest, seen, name)
    }

    /// Returns true if this state has seen the add with this dot, even if the element was removed
    /// since.
    pub fn covers(&self, dot: Dot) -> bool {
        if dot.counter == 0 {
            self.includes_initial_value()
        } else {
            self.seen().covers(dot)
        }
    }

    /// Returns the elements of a set, each with the dot of its add. A counter has none.
    pub fn adds(&self) -> impl Iterator<Item = &(Value, Dot)> {
        let adds = match &self.contents {
            CrdtContents::Set(set) => Some(&set.adds),
            CrdtContents::Counter(_) => None,
        };
        adds.into_iter().flat_map(SharedSet::iter)
    }

    /// Returns the sum of a counter's increments by `actor`, as far as this state has seen them.
    pub fn added_at(&self, actor: ActorId) -> u64 {
        match &self.contents {
            CrdtContents::Counter(counter) => counter.increments.of(actor),
            CrdtContents::Set(_) => 0,
        }
    }

    /// Returns the sum of a counter's decrements by `actor`, as far as this state has seen them.
    pub fn subtracted_at(&self, actor: ActorId) -> u64 {
        match &self.contents {
            CrdtContents::Counter(counter) => counter.decrements.of(actor),
            CrdtContents::Set(_) => 0,
        }
    }

    /// Returns true if `other` brings nothing new: no update, and not the initial value.
    pub fn includes(&self, other: &Self) -> bool {
        self.seen().includes(other.seen())
            && (self.includes_initial_value() || !other.includes_initial_value())
    }

    /// Returns true if this state has seen the key's initial value.
    pub fn includes_initial_value(&self) -> bool {
        self.origin == CrdtOrigin::InitialValue
    }

    /// Returns the newest update that `other` has not seen.
    pub(crate) fn newest_unseen_by(&self, other: &Self) -> Option<WriteId> {
        self.seen()
            .entries()
            .filter(|(actor, counter)| *counter > other.seen().get(*actor))
            .filter_map(|(actor, _)| self.newest.get(actor.vector_index()).copied())
            .max()
    }

    /// Returns the vector of all updates that this state has applied.
    pub fn seen(&self) -> &VersionVector {
        &self.version.context
    }

    /// Returns the state as a version with its current value.
    pub fn as_version(&self) -> &Arc<Version> {
        &self.version
    }
}

impl PartialEq for CrdtState {
    /// Compares the vectors of applied updates, which identify the states.
    fn eq(&self, other: &Self) -> bool {
        self.seen() == other.seen() && self.origin == other.origin
    }
}

impl CrdtContents {
    fn value(&self) -> Value {
        match self {
            Self::Counter(counter) => Value::Number(counter.value()),
            Self::Set(set) => Value::Set(set.elements.clone()),
        }
    }

    fn update(&mut self, update: &CrdtUpdate, dot: Dot) {
        match (self, update) {
            (Self::Counter(counter), CrdtUpdate::Increment(amount)) => {
                counter.increments.add(dot.actor, *amount);
            }
            (Self::Counter(counter), CrdtUpdate::Decrement(amount)) => {
                counter.decrements.add(dot.actor, *amount);
            }
            (Self::Set(elements), CrdtUpdate::Add(element)) => elements.add(element, dot),
            (Self::Set(elements), CrdtUpdate::Remove(element)) => elements.remove(element),
            // The simulation refuses these updates earlier.
            _ => {}
        }
    }
}

impl PnCounter {
    fn value(&self) -> i64 {
        let sum = i128::from(self.start) + self.increments.sum() - self.decrements.sum();
        i64::try_from(sum).unwrap_or(if sum < 0 { i64::MIN } else { i64::MAX })
    }

    fn join(&self, other: &Self) -> Self {
        let increments = self.increments.join(&other.increments);
        // A key has only one initial value. A state that lost it with its disk has 0 instead.
        let start = if self.start == 0 {
            other.start
        } else {
            self.start
        };
        Self {
            start,
            increments,
            decrements: self.decrements.join(&other.decrements),
        }
    }
}

impl GCounter {
    fn of(&self, actor: ActorId) -> u64 {
        self.0.get(actor.vector_index()).copied().unwrap_or(0)
    }

    fn add(&mut self, actor: ActorId, amount: u32) {
        if self.0.len() <= actor.vector_index() {
            self.0.resize(actor.vector_index() + 1, 0);
        }
        let sum = &mut self.0[actor.vector_index()];
        *sum = sum.saturating_add(u64::from(amount));
    }

    fn join(&self, other: &Self) -> Self {
        let at = |tally: &Self, index: usize| tally.0.get(index).copied().unwrap_or(0);
        let len = self.0.len().max(other.0.len());
        Self(
            (0..len)
                .map(|index| at(self, index).max(at(other, index)))
                .collect(),
        )
    }

    fn sum(&self) -> i128 {
        self.0.iter().map(|part| i128::from(*part)).sum()
    }
}

impl OrSet {
    fn of(adds: SharedSet<(Value, Dot)>) -> Self {
        let elements = adds.iter().map(|(element, _)| element.clone()).collect();
        Self { adds, elements }
    }

    /// Adds `element`. The new dot replaces the element's earlier dots.
    fn add(&mut self, element: &Value, dot: Dot) {
        self.remove(element);
        self.adds = self.adds.with(&(element.clone(), dot));
        self.elements = self.elements.with(element);
    }

    fn remove(&mut self, element: &Value) {
        while let Some(add) = self.adds.first_from(|(held, _)| held < element)
            && add.0 == *element
        {
            self.adds = self.adds.without(add);
            self.elements = self.elements.without(element);
        }
    }

    /// Merges two sets. `seen` and `other_seen` are the states that contain them.
    fn join(&self, seen: &CrdtState, other: &Self, other_seen: &CrdtState) -> Self {
        let own = self
            .adds
            .iter()
            .filter(|add| !other_seen.covers(add.1) || other.adds.contains(add));
        let others = other
            .adds
            .iter()
            .filter(|add| !seen.covers(add.1) && !self.adds.contains(add));
        Self::of(own.chain(others).cloned().collect())
    }
}

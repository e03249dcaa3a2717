//! The data of a replica, with one slot for each key.

use std::sync::Arc;

use super::ActorIds;
use crate::{
    base::{KeyId, KeyList, NodeId, mix},
    data::{ConflictResolution, Dot, KeyState, MergeOutcome, Version},
};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct KeySlot {
    held: KeyState,
    /// Counts the writes of this key that this node has coordinated.
    counter: u32,
    /// The tombstone that was purged last. While the slot is empty, this is the deletion that
    /// emptied it.
    purged_tombstone: Option<Arc<Version>>,
}

/// The state of every key at one replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Store {
    pub(super) me: NodeId,
    slots: KeyList<KeySlot>,
    digest: u64,
    disks_lost: u16,
    /// True once the store has held a version that expires.
    has_deadlines: bool,
    /// The result of [`Self::shared_contents`], until a key changes.
    shared: Option<Arc<[(KeyId, KeyState)]>>,
}

static NOTHING: KeyState = KeyState::Empty;

impl Store {
    pub(super) fn new(me: NodeId, keys: usize) -> Self {
        Self {
            me,
            slots: std::iter::repeat_n(KeySlot::default(), keys).collect(),
            digest: 0,
            disks_lost: 0,
            has_deadlines: false,
            shared: None,
        }
    }

    pub(super) fn held(&self, key: KeyId) -> &KeyState {
        self.slots
            .get(key.index())
            .map_or(&NOTHING, |slot| &slot.held)
    }

    pub(super) fn digest(&self) -> u64 {
        self.digest
    }

    fn slot(&mut self, key: KeyId) -> &mut KeySlot {
        if self.slots.len() <= key.index() {
            self.add_slots(key);
        }
        &mut self.slots[key.index()]
    }

    #[cold]
    fn add_slots(&mut self, last: KeyId) {
        let missing = last.index() + 1 - self.slots.len();
        self.slots
            .extend(std::iter::repeat_n(KeySlot::default(), missing));
    }

    pub(super) fn merge(
        &mut self,
        key: KeyId,
        held: &KeyState,
        rule: ConflictResolution,
    ) -> MergeOutcome {
        let slot = self.slot(key);
        let before = slot.held.digest();
        let merge = slot.held.merge(held, rule);
        let after = slot.held.digest();
        if before != after {
            self.digest ^= Self::key_digest(key, before) ^ Self::key_digest(key, after);
            self.shared = None;
        }
        merge
    }

    /// Replaces the state of `key` without merging.
    pub(super) fn set(&mut self, key: KeyId, held: KeyState) {
        if let KeyState::One(version) = &held {
            self.has_deadlines |= version.expires.is_some();
        }
        let slot = self.slot(key);
        let before = slot.held.digest();
        let after = held.digest();
        slot.held = held;
        self.shared = None;
        self.digest ^= Self::key_digest(key, before) ^ Self::key_digest(key, after);
    }

    /// Returns false if no version in the store can expire.
    pub(super) fn has_deadlines(&self) -> bool {
        self.has_deadlines
    }

    /// Returns all versions, sorted by key.
    pub(super) fn versions(&self) -> Arc<[Arc<Version>]> {
        self.slots
            .iter()
            .flat_map(|slot| slot.held.versions())
            .cloned()
            .collect()
    }

    /// Returns the contribution of one key to the digest of the store. `content` is the digest of
    /// the key's state.
    pub(super) fn key_digest(key: KeyId, content: u64) -> u64 {
        if content == 0 {
            0
        } else {
            mix((u64::from(key.0) + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ content)
        }
    }

    /// Returns the next dot of `key` at `node`. Each disk has its own
    /// actor, so that no dot names two writes and no context claims to include writes that were
    /// lost with an earlier disk. Riak calls this actor epochs.
    pub(super) fn next_dot(&mut self, node: NodeId, actors: ActorIds, key: KeyId) -> Dot {
        let actor = actors.actor(node, self.disks_lost);
        let slot = self.slot(key);
        slot.counter += 1;
        Dot {
            actor,
            counter: slot.counter,
        }
    }

    /// Marks the first `count` dots of `key` at this replica as used.
    pub(super) fn skip_dots(&mut self, key: KeyId, count: u32) {
        self.slot(key).counter = count;
    }

    /// Empties the slot of `key` and remembers its tombstone.
    pub(super) fn purge(&mut self, key: KeyId) {
        let slot = self.slot(key);
        let held = std::mem::take(&mut slot.held);
        slot.purged_tombstone = held.versions().first().map(Version::without_dependencies);
        self.digest ^= Self::key_digest(key, held.digest());
        self.shared = None;
    }

    /// Returns the tombstone of `key` that was purged last.
    pub(crate) fn purged_tombstone(&self, key: KeyId) -> Option<&Arc<Version>> {
        self.slots.get(key.index())?.purged_tombstone.as_ref()
    }

    /// Returns how many actors this replica used before its current one: one for each loss of data.
    pub(crate) fn disks_lost(&self) -> u16 {
        self.disks_lost
    }

    /// Takes over the actor and the write counters of `other`, so that this store does not reuse
    /// its dots.
    pub(super) fn adopt_counters(&mut self, other: &Self) {
        if self.disks_lost != other.disks_lost {
            self.disks_lost = other.disks_lost;
            self.reset_counters();
        }
        for (slot, old) in self.slots.iter_mut().zip(other.slots.iter()) {
            slot.counter = slot.counter.max(old.counter);
        }
    }

    /// Begins a new actor, as on a new disk. Call this after losing some of the replica's own
    /// writes.
    pub(super) fn start_actor_epoch(&mut self) {
        self.disks_lost += 1;
        self.reset_counters();
    }

    fn reset_counters(&mut self) {
        for slot in self.slots.iter_mut() {
            slot.counter = 0;
        }
    }

    /// Replaces the disk by an empty one.
    pub(super) fn wipe(&mut self) {
        self.slots = KeyList::default();
        self.disks_lost += 1;
        self.digest = 0;
        self.shared = None;
    }

    /// Returns the depth of a binary tree that has a leaf for each key.
    pub(super) fn tree_depth(&self) -> u8 {
        u8::try_from(self.slots.len().next_power_of_two().trailing_zeros()).unwrap_or(u8::MAX)
    }

    /// Returns the keys that are not empty, with their states. The list is cached, because most
    /// rounds of gossip send the same list as the round before.
    pub(super) fn shared_contents(&mut self) -> Arc<[(KeyId, KeyState)]> {
        let shared = self.shared.take().unwrap_or_else(|| {
            let held = self.contents().filter(|(_, held)| !held.is_empty());
            held.map(|(key, held)| (key, held.clone())).collect()
        });
        Arc::clone(self.shared.insert(shared))
    }

    /// Returns the state of every key.
    pub(super) fn contents(&self) -> impl Iterator<Item = (KeyId, &KeyState)> {
        self.slots
            .iter()
            .enumerate()
            .map(|(index, slot)| (KeyId::at(index), &slot.held))
    }
}

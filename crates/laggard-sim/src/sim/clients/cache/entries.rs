//! What the cache holds.

use std::collections::{BTreeMap, VecDeque};

use crate::{
    base::{KeyId, SimDuration, SimTime},
    cache::CacheEntry,
    data::KeyState,
};

/// The entries of the cache, with the changes that its replica may still lack.
#[derive(Debug, Clone, Default)]
pub(super) struct CacheEntries {
    entries: BTreeMap<KeyId, UsedEntry>,
    /// The number of hits and stores so far.
    uses: u64,
    /// The latest changes, oldest first.
    changes: VecDeque<EntryChange>,
}

#[derive(Debug, Clone)]
struct UsedEntry {
    entry: CacheEntry,
    /// The value of [`CacheEntries::uses`] at the last hit or store of the entry.
    last_use: u64,
}

#[derive(Debug, Clone)]
struct EntryChange {
    /// The time at which the change reaches the cache's replica.
    replicated: SimTime,
    key: KeyId,
    before: Option<CacheEntry>,
}

impl CacheEntries {
    pub(super) fn get(&self, key: KeyId) -> Option<&CacheEntry> {
        Some(&self.entries.get(&key)?.entry)
    }

    /// Returns the value of `key`, and makes its entry the most recently used one.
    pub(super) fn look_up(&mut self, key: KeyId) -> Option<KeyState> {
        let used = self.entries.get_mut(&key)?;
        self.uses += 1;
        used.last_use = self.uses;
        Some(used.entry.value.clone())
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (KeyId, &CacheEntry)> {
        self.entries.iter().map(|(key, used)| (*key, &used.entry))
    }

    pub(super) fn view(&self) -> BTreeMap<KeyId, CacheEntry> {
        self.iter()
            .map(|(key, entry)| (key, entry.clone()))
            .collect()
    }

    pub(super) fn count(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn weight(&self) -> usize {
        self.entries.len() + self.changes.len()
    }

    /// Replaces or removes an entry, and returns the old one.
    pub(super) fn put(&mut self, key: KeyId, entry: Option<CacheEntry>) -> Option<CacheEntry> {
        self.uses += 1;
        let last_use = self.uses;
        let old = match entry {
            Some(entry) => self.entries.insert(key, UsedEntry { entry, last_use }),
            None => self.entries.remove(&key),
        };
        old.map(|used| used.entry)
    }

    /// Works like [`Self::put`], and remembers the change until the replica has it.
    pub(super) fn change(
        &mut self,
        key: KeyId,
        entry: Option<CacheEntry>,
        now: SimTime,
        lag: SimDuration,
    ) -> Option<CacheEntry> {
        let before = self.put(key, entry);
        self.forget_replicated(now);
        self.changes.push_back(EntryChange {
            replicated: now + lag,
            key,
            before: before.clone(),
        });
        before
    }

    fn forget_replicated(&mut self, now: SimTime) {
        while self
            .changes
            .front()
            .is_some_and(|change| change.replicated <= now)
        {
            self.changes.pop_front();
        }
    }

    /// Returns what the replica holds of each key whose latest change it lacks.
    pub(super) fn take_replica_state(
        &mut self,
        now: SimTime,
    ) -> BTreeMap<KeyId, Option<CacheEntry>> {
        self.forget_replicated(now);
        let mut state = BTreeMap::new();
        for change in self.changes.drain(..) {
            state.entry(change.key).or_insert(change.before);
        }
        state
    }

    pub(super) fn least_recently_used(&self) -> Option<KeyId> {
        let (key, _) = self.entries.iter().min_by_key(|(_, used)| used.last_use)?;
        Some(*key)
    }
}

//! What the cache holds, and how entries go without a client: expiry, eviction and failover.

use std::collections::{BTreeMap, VecDeque};

use super::CacheTimer;
use crate::{
    base::{KeyId, SimDuration, SimTime},
    cache::{CacheEntry, CacheEventKind},
    data::KeyState,
    sim::Simulation,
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

    pub(super) fn weight(&self) -> usize {
        self.entries.len() + self.changes.len()
    }

    /// Replaces or removes an entry, and returns the old one.
    fn put(&mut self, key: KeyId, entry: Option<CacheEntry>) -> Option<CacheEntry> {
        self.uses += 1;
        let last_use = self.uses;
        let old = match entry {
            Some(entry) => self.entries.insert(key, UsedEntry { entry, last_use }),
            None => self.entries.remove(&key),
        };
        old.map(|used| used.entry)
    }

    /// Works like [`Self::put`], and remembers the change until the replica has it.
    fn change(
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
        while self.changes.front().is_some_and(|it| it.replicated <= now) {
            self.changes.pop_front();
        }
    }

    /// Returns what the replica holds of each key whose latest change it lacks.
    fn take_replica_state(&mut self, now: SimTime) -> BTreeMap<KeyId, Option<CacheEntry>> {
        self.forget_replicated(now);
        let mut state = BTreeMap::new();
        for change in self.changes.drain(..) {
            state.entry(change.key).or_insert(change.before);
        }
        state
    }

    fn least_recently_used(&self) -> Option<KeyId> {
        let entries = self.entries.iter();
        let (key, _) = entries.min_by_key(|(_, used)| used.last_use)?;
        Some(*key)
    }
}

impl Simulation {
    fn change_entry(&mut self, key: KeyId, entry: Option<CacheEntry>) -> Option<KeyState> {
        let now = self.now;
        let cache = self.cache_mut();
        let old = cache
            .entries
            .change(key, entry, now, cache.policy.replica_lag);
        old.map(|entry| entry.value)
    }

    /// Stores `value` with a new TTL. The caller then evicts what no longer fits.
    pub(super) fn store_entry(&mut self, key: KeyId, value: KeyState) {
        let expires = self.cache_policy().ttl.map(|ttl| self.now + ttl);
        if let Some(expires) = expires {
            self.set_cache_timer(expires, CacheTimer::Expiry(key));
        }
        self.change_entry(key, Some(CacheEntry { value, expires }));
    }

    /// Removes the entry of `key`, and returns its value.
    pub(super) fn remove_entry(&mut self, key: KeyId) -> Option<KeyState> {
        self.change_entry(key, None)
    }

    pub(super) fn expire(&mut self, key: KeyId) {
        let now = self.now;
        let entry = self.cache_mut().entries.get(key);
        if entry.is_some_and(|entry| has_expired(entry, now))
            && let Some(value) = self.remove_entry(key)
        {
            self.record_cache(key, None, CacheEventKind::Expired(value));
        }
    }

    pub(super) fn evict(&mut self, key: KeyId) {
        if let Some(value) = self.remove_entry(key) {
            self.record_cache(key, None, CacheEventKind::Evicted(value));
        }
        self.end_lease(key);
    }

    /// Evicts the least recently used entries until the rest fits the capacity.
    pub(super) fn evict_excess(&mut self) {
        let Some(capacity) = self.cache_policy().capacity else {
            return;
        };
        while self.cache_mut().entries.entries.len() > capacity as usize
            && let Some(key) = self.cache_mut().entries.least_recently_used()
        {
            self.evict(key);
        }
    }

    pub(super) fn clear_cache(&mut self) {
        if let Some(cache) = &mut self.cache {
            cache.entries = CacheEntries::default();
            cache.invalidated.clear();
            cache.is_down = false;
            self.end_all_leases();
        }
    }

    /// Replaces the entries by those of the cache's replica. No lease survives, and an outage ends.
    pub(super) fn fail_over_cache(&mut self) {
        self.record_whole_cache(CacheEventKind::FailedOver);
        self.cache_mut().is_down = false;
        let now = self.now;
        for (key, entry) in self.cache_mut().entries.take_replica_state(now) {
            // An entry that is still valid also still has its timer.
            let entry = entry.filter(|entry| !has_expired(entry, now));
            let value = entry.as_ref().map(|entry| entry.value.clone());
            let replaced = self.cache_mut().entries.put(key, entry);
            if replaced.map(|entry| entry.value) != value {
                self.record_cache(key, None, CacheEventKind::Restored(value));
            }
        }
        self.end_all_leases();
        self.evict_excess();
    }
}

fn has_expired(entry: &CacheEntry, now: SimTime) -> bool {
    entry.expires.is_some_and(|expires| expires <= now)
}
